// A key in moto's mock of AWS KMS, for the real `cast --aws`. Install both with `sh tests/real/setup.sh kms`.
import assert from 'node:assert/strict';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';

import { cache } from './project.mjs';

// moto ignores MessageType=DIGEST and hashes the digest again, so its signatures recover to the wrong address.
const SERVER = `
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, utils
from moto.kms.utils import ECDSAPrivateKey
from moto.server import main
ECDSAPrivateKey.sign = lambda self, digest, _: self.private_key.sign(digest, ec.ECDSA(utils.Prehashed(hashes.SHA256())))
main(['-H', '127.0.0.1', '-p', '0'])
`;

/**
 * Starts moto until `project` ends, and creates a key. Returns the key's Ethereum `address`, and `env`: the environment
 * variables that select the server and the key, and a PATH with cast. Requires a network namespace with only loopback.
 */
export async function startKms(project) {
  assert.deepEqual(Object.keys(networkInterfaces()), ['lo'], 'run this test in a network namespace with only loopback');
  const python = join(cache, 'python/bin/python');
  const url = await project.serve([python, '-c', SERVER], ({ output }) => /Running on (http:[/\d.:]+)\n/.exec(output)?.[1]);
  const response = await fetch(url, {
    method: 'POST',
    headers: {
      'content-type': 'application/x-amz-json-1.1',
      'x-amz-target': 'TrentService.CreateKey',
      authorization: 'AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/kms/aws4_request',
    },
    body: JSON.stringify({ KeySpec: 'ECC_SECG_P256K1', KeyUsage: 'SIGN_VERIFY' }),
  });
  const env = {
    PATH: `${join(cache, 'bin')}:${process.env.PATH}`,
    AWS_ENDPOINT_URL: url,
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_KMS_KEY_ID: (await response.json()).KeyMetadata.KeyId,
  };
  const variables = Object.entries(env).map(([name, value]) => `${name}='${value}'`);
  return { env, address: await project.sh(`env ${variables.join(' ')} cast wallet address --aws`) };
}
