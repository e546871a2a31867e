import { ask } from './ask.js';
import { boxesOf, create, setText, timeOf } from './text.js';

const ONE_LINE_MAX = 160;

const find = id => document.getElementById(id);

export const linkTo = aggregate => `#${new URLSearchParams(aggregate)}`;

const asked = () => Object.fromEntries(new URLSearchParams(location.hash.slice(1)));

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
      const [name, id, version] = ['name', 'id', 'version'].map(field => find(`lookup-${field}`).value);
      this.#open(linkTo({ name, id, ...version && { version } }));
    });
    document.addEventListener('click', event => {
      const link = event.target.closest('a[href^="#"]');
      if (link?.hash === location.hash) this.#show();
    });
  }

  /** Takes the problems that the page lists, so that the lookup never blames another cause. */
  setFindings(findings) {
    this.#findings = findings;
    this.#showProblems();
  }

  /** Takes the names of the classes of aggregates from an overview. */
  offer({ aggregates: names = [] }) {
    this.#offerNames(names);
    if (names.length === 0 || !find('lookup').hidden) return;

    find('lookup').hidden = false;

    // Whoever has chosen a Raft group wants to see that.
    this.#show(location.search ? 'raft' : 'lookup');
  }

  // A deploy can add a class. The other options stay, so the reader's choice does too.
  #offerNames(names) {
    const select = find('lookup-name');
    for (const name of names.toSorted())
      if (![...select.options].some(option => option.value === name))
        select.add(create('option', { value: name }, name), [...select.options].find(option => option.value > name));
  }

  // A message shows its own error.
  #showProblems() {
    const { name, id } = asked();
    const own = this.#findings.filter(({ key, aggregate }) => key.startsWith('aggregates/') && aggregate && aggregate.name === name && aggregate.id === id);
    setText(find('lookup-problems'), own.map(({ title, text }) => `${title}. ${text}`).join('\n'));
  }

  #open(hash) {
    if (hash === location.hash) this.#show();
    else location.hash = hash;
  }

  #show(goal = 'lookup') {
    const { name, id, version = '' } = asked();
    find('aggregate').hidden = !name || !id;
    if (!name || !id) return;

    find('lookup-name').value = name;
    find('lookup-id').value = id;
    find('lookup-version').value = version;
    find('lookup-time').replaceChildren('As of ', timeOf(Date.now()), '. Look it up again to refresh.');
    this.#showProblems();
    Promise.all(this.#lists.map(list => list.show({ name, id, version }))).then(() => find(goal).scrollIntoView());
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
    this.#more.hidden = true;
    return this.#add(aggregate);
  }

  async #add(query) {
    this.#request.abort();
    const { signal } = this.#request = new AbortController();
    this.#say('Reading …');
    const { entries, next, note, failure } = await read(`aggregate/${this.#route}?${new URLSearchParams(query)}`, signal);
    if (signal.aborted) return;

    const items = entries.map(entry => this.#itemOf(entry));
    this.#entries.append(...items);
    this.#say(failure ?? note ?? (next || this.#entries.childElementCount > 0 ? '' : 'None.'), failure ? 'bad' : 'quiet');
    if (failure) return;   // The button stays, and asks for the same page again.

    // A hidden button would lose the keyboard's focus.
    if (!next && document.activeElement === this.#more) (items[0] ?? this.#entries.lastChild)?.querySelector('pre').focus();
    this.#more.hidden = !next;
    this.#more.onclick = () => this.#add({ ...query, page: next });
  }

  #say(text, className = 'quiet') {
    Object.assign(this.#note, { textContent: text, className });
  }

  #itemOf({ name, facts, time, headers, content, aggregate, error, commands = [] }) {
    const when = time ? [`, ${this.#timePrefix}`, timeOf(time)] : [];
    const oneLine = content.replaceAll(/\n */g, ' ');
    return create('li', {},
      create('strong', {}, name), ' ', create('span', { className: 'quiet' }, facts, ...when), ' ',
      ...aggregate ? [create('a', { href: linkTo(aggregate) }, 'Look it up')] : [],
      create('ul', { className: 'headers', ariaLabel: 'Headers' }, ...headers.map(header => create('li', {}, header))),
      create('pre', { tabIndex: 0 }, oneLine.length <= ONE_LINE_MAX ? oneLine : content),
      ...error ? [create('p', { className: 'warning' }, `Its last error: ${error}`)] : [],
      ...boxesOf(commands));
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
