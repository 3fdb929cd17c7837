// Images and snapshots of EC2: lent to other accounts, copied, and made from a file in a bucket.
import { randomBytes } from 'node:crypto';

import { known } from '../accounts.mjs';
import { begin, isDone } from '../delays.mjs';
import { answerOf, isWanted, itemsOf } from '../ec2_xml.mjs';
import { ask, inside } from '../moto.mjs';
import { isKnown } from '../principals.mjs';
import { refusal } from '../protocol.mjs';

const kinds = {
  Image: { list: 'imagesSet', id: 'imageId', attribute: 'launchPermission' },
  Snapshot: { list: 'snapshotSet', id: 'snapshotId', attribute: 'createVolumePermission' },
};

/// Whether its owner lets an account use an image or a snapshot.
async function isShared(kind, id, { account, region }, owner) {
  const parameters = { [`${kind}Id`]: id, Attribute: kinds[kind].attribute };
  const { body } = await ask(`ec2 Describe${kind}Attribute`, parameters, { account: owner, region });
  return body.includes(`<userId>${account}</userId>`) || body.includes('<group>all</group>');
}

/// The images or snapshots of other accounts that fit and that this one may use.
async function sharedWith(asked, kind, parameters) {
  const { list, id } = kinds[kind];
  const its = Object.fromEntries(Object.entries(parameters).map(([k, v]) => [k, v === 'self' ? asked.account : v]));
  const found = [];
  for (const owner of known) {
    if (owner === asked.account) continue;
    const { body } = await ask(`ec2 Describe${kind}s`, its, { account: owner, region: asked.region });
    for (const item of itemsOf(list, body)) if (await isShared(kind, inside(id, item), asked, owner)) found.push(item);
  }
  return found;
}

const bootModes = new Map(); // by image ID

/// moto reports "uefi" for every image. AWS reports the mode with which the image was registered, if any.
function withBootMode(item) {
  const mode = bootModes.get(inside('imageId', item));
  return item.replace(/<bootMode>[^<]*<\/bootMode>/, mode ? `<bootMode>${mode}</bootMode>` : '');
}

const describe = (kind) => async (asked, goOn) => {
  const { list, id } = kinds[kind];
  const shared = await sharedWith(asked, kind, asked.parameters);
  const own = await goOn();
  if (own.status >= 300 && shared.length === 0) return own;
  const items = [...itemsOf(list, own.body), ...shared].map(withBootMode).map((item) =>
    isDone('image', inside(id, item)) ? item : item.replace('>available</imageState>', '>pending</imageState>'),
  );
  return answerOf(`Describe${kind}s`, `<${list}>${items.join('')}</${list}>`);
};

/// moto copies only what the account has itself.
async function copyShared(asked) {
  const { SourceImageId, SourceRegion, Name, Description = '' } = asked.parameters;
  const source = { account: asked.account, region: SourceRegion };
  const [image] = await sharedWith(source, 'Image', { 'ImageId.1': SourceImageId });
  if (!image) return undefined;
  if (!(await isShared('Snapshot', inside('snapshotId', image), source, inside('imageOwnerId', image)))) {
    return refusal(asked, 400, 'InvalidRequest', 'You do not have permission to access the storage of this ami');
  }
  const { body } = await ask('ec2 RegisterImage', { Name, Description }, asked);
  return answerOf('CopyImage', `<imageId>${inside('imageId', body)}</imageId>`);
}

async function copyImage(asked, goOn) {
  const own = await goOn();
  const answer = own.status < 300 ? own : ((await copyShared(asked)) ?? own);
  bootModes.set(inside('imageId', answer.body), bootModes.get(asked.parameters.SourceImageId));
  begin(inside('imageId', answer.body));
  return answer;
}

async function registerImage(asked, goOn) {
  const answer = await goOn();
  bootModes.set(inside('imageId', answer.body), asked.parameters.BootMode);
  begin(inside('imageId', answer.body));
  return answer;
}

const tasks = new Map(); // imported snapshots by the id of the task

const taskOf = (id, { format, bucket, key, snapshot }) => {
  const state = isDone('snapshot', id)
    ? `<status>completed</status><snapshotId>${snapshot}</snapshotId>`
    : '<status>active</status><progress>3</progress><statusMessage>pending</statusMessage>';
  const place = `<userBucket><s3Bucket>${bucket}</s3Bucket><s3Key>${key}</s3Key></userBucket>`;
  const detail = `<snapshotTaskDetail><format>${format}</format>${place}${state}</snapshotTaskDetail>`;
  return `<importTaskId>${id}</importTaskId>${detail}`;
};

async function importSnapshot(asked) {
  const { account, region, parameters } = asked;
  const { RoleName: role = 'vmimport', 'DiskContainer.Format': format } = parameters;
  const [bucket, key] = ['S3Bucket', 'S3Key'].map((name) => parameters[`DiskContainer.UserBucket.${name}`]);
  if (!(await isKnown(`arn:aws:iam::${account}:role/${role}`))) {
    const text = `The service role ${role} provided does not exist or does not have sufficient permissions`;
    return refusal(asked, 400, 'InvalidParameter', text);
  }
  if ((await ask('s3 HEAD', { path: `/${bucket}/${key}` }, { account })).status !== 200) {
    return refusal(asked, 400, 'InvalidParameter', `User does not have access to the S3 object.(${key})`);
  }
  const volume = await ask('ec2 CreateVolume', { Size: 8, AvailabilityZone: `${region}a` }, asked);
  const VolumeId = inside('volumeId', volume.body);
  const snapshot = await ask('ec2 CreateSnapshot', { VolumeId }, asked);
  await ask('ec2 DeleteVolume', { VolumeId }, asked);
  const id = `import-snap-${randomBytes(8).toString('hex')}`;
  tasks.set(id, { account, region, format, bucket, key, snapshot: inside('snapshotId', snapshot.body) });
  begin(id);
  return answerOf('ImportSnapshot', taskOf(id, tasks.get(id)));
}

function describeImports(asked) {
  const { account, region } = asked;
  const items = [...tasks].filter(
    ([id, task]) => task.account === account && task.region === region && isWanted(asked, 'ImportTaskId', id),
  );
  const list = items.map(([id, task]) => `<item>${taskOf(id, task)}</item>`).join('');
  return answerOf('DescribeImportSnapshotTasks', `<importSnapshotTaskSet>${list}</importSnapshotTaskSet>`);
}

export default {
  CopyImage: copyImage,
  DescribeImages: describe('Image'),
  DescribeImportSnapshotTasks: describeImports,
  DescribeSnapshots: describe('Snapshot'),
  ImportSnapshot: importSnapshot,
  RegisterImage: registerImage,
};
