/** Fetches an address of the page's server. It follows no redirect, which would lead to a login's page. */
export async function ask(address, signal) {
  const answer = await fetch(address, { signal, redirect: 'manual' });
  if (answer.type === 'opaqueredirect' || answer.status === 401)
    throw new Error('it has not accepted the request. If you need to sign in again, reload the page');
  return answer;
}
