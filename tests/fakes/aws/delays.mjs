// What AWS needs a while for: told.json says how many seconds, { "takes": { "iam": 10, "image": 3 } }.
import { told } from '../stand_in.mjs';

const begun = new Map();

export const begin = (id) => begun.set(id, Date.now());

/// Whether what began with `id` is done by now: begun long enough ago, or before all this.
export const isDone = (kind, id) => Date.now() - (begun.get(id) ?? 0) >= (told().takes?.[kind] ?? 0) * 1000;
