import { ask } from './ask.js';
import { create, setText } from './text.js';

const ONE_LINE_MAX = 160;

const find = id => document.getElementById(id);
const moment = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'long' });

export const linkTo = aggregate => `#${new URLSearchParams(aggregate)}`;

function asked() {
  const { name, id } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  return { name, id };
}

/** Shows the aggregate that the address names after its #. Only an application's page has it. */
export class Lookup {
  #form = find('lookup-form');
  #findings = [];
  #lists = [
    new List('state', 'State'),
    new List('incoming', 'Pending messages and reminders', 'due '),
    new List('outgoing', 'Sent messages that are pending', 'due '),
    new List('events', 'Events as stored, the newest first'),
  ];

  constructor() {
    addEventListener('hashchange', () => this.#show());
    this.#form.addEventListener('submit', event => {
      event.preventDefault();
      this.#open(linkTo({ name: find('lookup-name').value, id: find('lookup-id').value }));
    });
    document.addEventListener('click', event => {
      const link = event.target.closest('a[href^="#"]');
      if (link?.hash === location.hash) this.#show();
    });
  }

  /** Takes the names of the classes of aggregates, and the problems, from an overview. */
  offer({ aggregates: names = [], findings }) {
    this.#findings = findings;
    this.#showProblems();
    if (names.length === 0 || !find('lookup').hidden) return;

    find('lookup-name').append(...names.toSorted().map(name => create('option', { value: name }, name)));
    find('lookup').hidden = false;

    // Whoever has chosen a Raft group wants to see that.
    this.#show(location.search ? 'raft' : 'lookup');
  }

  #showProblems() {
    const own = this.#findings.filter(({ aggregate }) => aggregate && linkTo(aggregate) === linkTo(asked()));
    setText(find('lookup-problems'), own.map(({ title, text }) => `${title}. ${text}`).join('\n'));
  }

  #open(hash) {
    if (hash === location.hash) this.#show();
    else location.hash = hash;
  }

  #show(goal = 'lookup') {
    const { name, id } = asked();
    find('aggregate').hidden = !name || !id;
    if (!name || !id) return;

    find('lookup-name').value = name;
    find('lookup-id').value = id;
    setText(find('lookup-time'), `As of ${moment.format(new Date())}. Look it up again to refresh.`);
    this.#showProblems();
    Promise.all(this.#lists.map(list => list.show({ name, id }))).then(() => find(goal).scrollIntoView());
  }
}

class List {
  #entries = create('ol');
  #note = create('p');
  #more = create('button', { type: 'button', hidden: true }, 'Show more');
  #request = new AbortController();
  #route;
  #timePrefix;

  constructor(route, title, timePrefix = '') {
    [this.#route, this.#timePrefix] = [route, timePrefix];
    find('aggregate').append(create('div', { id: `lookup-${route}` }, create('h3', {}, title), this.#entries, this.#note, this.#more));
  }

  show(aggregate) {
    this.#entries.replaceChildren();
    return this.#add(aggregate);
  }

  async #add(query) {
    this.#request.abort();
    const { signal } = this.#request = new AbortController();
    this.#more.hidden = true;
    this.#say('Reading …');
    const { entries, next, note, failure } = await read(`aggregate/${this.#route}?${new URLSearchParams(query)}`, signal);
    if (signal.aborted) return;

    this.#entries.append(...entries.map(entry => this.#itemOf(entry)));
    this.#say(failure ?? note ?? (next || this.#entries.childElementCount > 0 ? '' : 'None.'), failure ? 'bad' : 'quiet');
    this.#more.hidden = !next;
    this.#more.onclick = () => this.#add({ ...query, page: next });
  }

  #say(text, className = 'quiet') {
    Object.assign(this.#note, { textContent: text, className });
  }

  #itemOf({ name, facts, time, headers, content, aggregate }) {
    const when = time ? `, ${this.#timePrefix}${moment.format(new Date(time))}` : '';
    const oneLine = content.replaceAll(/\n */g, ' ');
    return create('li', {},
      create('strong', {}, name), ' ', create('span', { className: 'quiet' }, facts + when), ' ',
      ...aggregate ? [create('a', { href: linkTo(aggregate) }, 'Look it up')] : [],
      create('ul', { className: 'headers', ariaLabel: 'Headers' }, ...headers.map(header => create('li', {}, header))),
      create('pre', { tabIndex: 0 }, oneLine.length <= ONE_LINE_MAX ? oneLine : content));
  }
}

// The server explains its own failures in JSON. A refusal or a proxy does not.
async function read(address, signal) {
  try {
    const answer = await ask(address, signal);
    if (answer.headers.get('Content-Type')?.startsWith('application/json')) return await answer.json();
    throw new Error(`it has answered with status ${answer.status}`);
  } catch (error) {
    return { entries: [], failure: `The page has asked its server in vain: ${error.message}.` };
  }
}
