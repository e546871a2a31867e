export class LoginError extends Error {}

/** Fetches an address of the page's server. It follows no redirect, which would lead to a login's page. */
export async function ask(address, signal) {
  // With its cache, a browser lets equal requests of several tabs wait for each other.
  const answer = await fetch(address, { signal, redirect: 'manual', cache: 'no-store' });
  if (answer.type === 'opaqueredirect' || answer.status === 401)
    throw new LoginError('it has not accepted the request. If you need to sign in again, reload the page');
  return answer;
}
