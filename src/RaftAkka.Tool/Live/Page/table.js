const whole = new Intl.NumberFormat('en');

// The columns after the server's name, as in index.html.
const COLUMNS = [
  server => roleOf(server),
  server => server.term,
  server => server.lastIndex,
  server => server.commitIndex,
  server => server.appliedIndex,
  server => server.snapshotIndex || null,
  server => server.lag,
  server => server.disk,
  server => server.clients,
  server => server.version,
];

/** The table of servers. Cells change in place, so that a reader's position and selection remain. */
export class ServerTable {
  #body;
  #rows = new Map();

  /** @param {HTMLTableSectionElement} body */
  constructor(body) {
    this.#body = body;
  }

  draw({ servers, leader }) {
    for (const [id, row] of this.#rows) {
      if (servers.some(server => server.id === id)) continue;

      row.remove();
      this.#rows.delete(id);
    }

    servers.forEach((server, at) => {
      const row = this.#rows.get(server.id) ?? this.#add(server.id, at);
      row.className = server.silentSeconds !== null ? 'silent' : server.id === leader ? 'leader' : '';
      setText(row.querySelector('small'), server.address);
      COLUMNS.forEach((valueOf, column) => {
        const value = valueOf(server);
        const cell = row.cells[column + 1];
        cell.className = value === null || typeof value === 'number' ? 'number' : '';
        setText(cell, typeof value === 'number' ? whole.format(value) : value || '–');
      });
    });
  }

  #add(id, at) {
    const row = this.#body.insertRow(at);
    const name = document.createElement('th');
    name.scope = 'row';
    name.append(id, document.createElement('small'));
    row.append(name);
    COLUMNS.forEach(() => row.insertCell());
    this.#rows.set(id, row);
    return row;
  }
}

/** Screen readers announce a text that is set again, even if it is the same. */
export const setText = (element, text) => {
  if (element.textContent !== text) element.textContent = text;
};

const roleOf = ({ role, member, silentSeconds, healing, snapshotPercent, isSpare, isAsked }) => {
  if (!isAsked) return 'not asked';
  if (healing && silentSeconds === null) return `healing: ${healing}${snapshotPercent === null ? '' : `, ${snapshotPercent} %`}`;
  if (isSpare) member = 'spare';
  if (member !== 'voter') return silentSeconds === null ? member : `${member}, silent`;
  return silentSeconds === null ? role : role ? `silent, was ${role}` : 'silent';
};
