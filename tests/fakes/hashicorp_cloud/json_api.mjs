// How Terraform Cloud answers.
import { randomBytes } from 'node:crypto';

export const newId = (prefix) => `${prefix}-${randomBytes(12).toString('base64url').replace(/[-_]/g, 'x')}`;

const headers = {
  'content-type': 'application/vnd.api+json',
  'tfp-api-version': '2.5',
  'x-ratelimit-limit': '30',
};

export const answer = (status, value) => ({ status, headers, body: value === undefined ? '' : JSON.stringify(value) });

export const refusal = (status, title, detail) =>
  answer(status, { errors: [{ status: String(status), title, detail }] });

export const notFound = () => refusal(404, 'not found');

export const invalid = (attribute, detail) =>
  answer(422, {
    errors: [
      { status: '422', title: 'invalid attribute', detail, source: { pointer: `/data/attributes/${attribute}` } },
    ],
  });

/// One page of a list, as page[number] and page[size] want it.
export function page(items, { url }) {
  const size = Math.min(Number(url.searchParams.get('page[size]') ?? 20), 100);
  const number = Number(url.searchParams.get('page[number]') ?? 1);
  const last = Math.max(Math.ceil(items.length / size), 1);
  const pagination = {
    'current-page': number,
    'page-size': size,
    'prev-page': number > 1 ? number - 1 : null,
    'next-page': number < last ? number + 1 : null,
    'total-pages': last,
    'total-count': items.length,
  };
  return answer(200, { data: items.slice((number - 1) * size, number * size), meta: { pagination } });
}
