// How GitHub answers.
const json = { 'content-type': 'application/json; charset=utf-8' };

export const answer = (status, value) => ({
  status,
  headers: json,
  body: value === undefined ? '' : JSON.stringify(value),
});

export const refusal = (status, message, more = {}) =>
  answer(status, { message, ...more, documentation_url: 'https://docs.github.com/rest', status: String(status) });

export const notFound = (message = 'Not Found') => refusal(404, message);

/// The part of a list that `per_page` (30 by default, at most 100) and `page` select.
export function pageOf(list, url) {
  const size = Math.min(Number(url.searchParams.get('per_page') ?? 30), 100);
  const page = Number(url.searchParams.get('page') ?? 1);
  return list.slice((page - 1) * size, page * size);
}

/// 422 with what is wrong: invalid('PullRequest', { field: 'head', code: 'invalid' }).
export const invalid = (resource, error) => refusal(422, 'Validation Failed', { errors: [{ resource, ...error }] });
