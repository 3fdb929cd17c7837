// How AWS's services are asked, and how they refuse.

const capital = (word) => word[0].toUpperCase() + word.slice(1);

/// The name of a request to S3, which says by method and path what others say by name.
function nameInS3({ method, url }) {
  const [, bucket, ...key] = url.pathname.split('/');
  const [part] = [...url.searchParams.keys()].filter((name) => /^[a-z][A-Za-z]+$/.test(name));
  const verb = capital(method.toLowerCase());
  if (!bucket) return 'ListBuckets';
  if (part === 'publicAccessBlock') return `${verb}PublicAccessBlock`;
  const what = key[0] ? 'Object' : 'Bucket';
  if (part && !['delimiter', 'prefix', 'marker'].includes(part)) return `${verb}${what}${capital(part)}`;
  if (key[0]) return `${verb}Object`;
  return { Put: 'CreateBucket', Get: 'ListObjects' }[verb] ?? `${verb}Bucket`;
}

const route53 = [
  [/^POST .*\/hostedzone$/, 'CreateHostedZone'],
  [/^GET .*\/hostedzone$/, 'ListHostedZones'],
  [/^GET .*\/hostedzonesbyname$/, 'ListHostedZonesByName'],
  [/^GET .*\/hostedzone\/[^/]+$/, 'GetHostedZone'],
  [/^DELETE .*\/hostedzone\/[^/]+$/, 'DeleteHostedZone'],
  [/^GET .*\/rrset\/?$/, 'ListResourceRecordSets'],
  [/^POST .*\/rrset\/?$/, 'ChangeResourceRecordSets'],
  [/^GET .*\/change\/[^/]+$/, 'GetChange'],
];

/// Adds to a request its `service`, `region`, access `key`, `action`, and the `parameters` of actions that have names.
export function understand(asked) {
  const scope = /Credential=([^/]+)\/\d+\/([^/]+)\/([^/]+)\/aws4_request/.exec(asked.headers.authorization ?? '');
  const [, key, region, service = 's3'] = scope ?? [];
  Object.assign(asked, { key, region, service, parameters: {} });
  const target = asked.headers['x-amz-target'];
  const words = `${asked.method} ${asked.url.pathname}`;
  if (target) {
    asked.action = target.split('.').at(-1);
    asked.parameters = JSON.parse(asked.body);
  } else if (service === 's3') {
    asked.action = nameInS3(asked);
  } else if (service === 'route53') {
    asked.action = route53.find(([pattern]) => pattern.test(words))?.[1] ?? words;
  } else {
    asked.parameters = Object.fromEntries(new URLSearchParams(String(asked.body)));
    asked.action = asked.parameters.Action ?? words;
  }
  asked.name = `${service} ${asked.action}`;
}

const escape = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/// The answer of that service when it refuses.
export function refusal({ service, headers }, status, code, message) {
  if (headers['x-amz-target']) {
    const body = JSON.stringify({ __type: code, message });
    return { status, headers: { 'content-type': 'application/x-amz-json-1.1' }, body };
  }
  const error = `<Code>${code}</Code><Message>${escape(message)}</Message>`;
  const bodies = {
    s3: `<Error>${error}<RequestId>0</RequestId></Error>`,
    ec2: `<Response><Errors><Error>${error}</Error></Errors><RequestID>0</RequestID></Response>`,
  };
  const body =
    bodies[service] ??
    `<ErrorResponse><Error><Type>Sender</Type>${error}</Error><RequestId>0</RequestId></ErrorResponse>`;
  return { status, headers: { 'content-type': 'text/xml' }, body: `<?xml version="1.0" encoding="UTF-8"?>\n${body}` };
}
