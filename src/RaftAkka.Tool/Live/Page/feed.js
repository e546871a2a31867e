import { ask, LoginError } from './ask.js';

const INTERVAL = 1_000;
const SILENCE_MAX = 10_000;   // The server takes a picture every second.
const SILENT = 'This server does not answer. What you see is its last report.';
const REFUSED = 'This server refuses the page: it has too many viewers, you need to sign in again, or a proxy does not reach it. Trying again…';

/**
 * Polls the server for the cluster's picture and history. A stream would take one of the six connections that all
 * tabs of a browser share.
 */
export async function follow(onPicture, onFailure) {
  const query = new URLSearchParams(location.search);
  let latest = { at: 0, seenAt: 0 };
  while (true) {
    query.set('after', Math.max(latest.at - INTERVAL, 0));
    const { picture, history, failure } = await read(`events?${query}`);
    if (picture && Date.parse(picture.at) !== latest.at) {
      latest = { at: Date.parse(picture.at), seenAt: performance.now() };
      try {
        onPicture(picture, history);
      } catch (error) {
        reportError(error);   // The next picture may be drawn again.
      }
    } else if (failure || performance.now() - latest.seenAt > SILENCE_MAX) {
      onFailure(failure ?? SILENT);
    }

    await new Promise(resolve => setTimeout(resolve, INTERVAL));
  }
}

// The answer has the format of server-sent events.
async function read(address) {
  try {
    const answer = await ask(address, AbortSignal.timeout(SILENCE_MAX));
    if (!answer.headers.get('Content-Type')?.startsWith('text/event-stream')) return { failure: REFUSED };

    const events = [...(await answer.text()).matchAll(/event: (\w+)\ndata: ([^\n]*)/g)];
    return Object.fromEntries(events.map(([, type, data]) => [type, JSON.parse(data)]));
  } catch (error) {
    return { failure: error instanceof LoginError ? REFUSED : SILENT };
  }
}
