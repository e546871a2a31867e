const SVG = 'http://www.w3.org/2000/svg';

/** The servers in a circle, with a line from the leader to each follower. */
export class Picture {
  #svg;
  #links = element('g');
  #nodes = element('g');
  #byId = new Map();
  #cluster = null;
  #commits = 0;

  /** @param {SVGSVGElement} svg */
  constructor(svg) {
    this.#svg = svg;
    svg.append(this.#links, this.#nodes);
    new ResizeObserver(() => this.#cluster && this.draw(this.#cluster)).observe(svg);
  }

  /** Shows a moment of the cluster. */
  draw(cluster) {
    this.#cluster = cluster;
    const { width, height } = this.#svg.getBoundingClientRect();
    const places = placesOf(cluster.servers, width, height);
    if (cluster.load) this.#commits = cluster.load.commits;
    this.#svg.classList.toggle('busy', this.#commits > 0);

    const parts = new Map();
    for (const server of cluster.servers) {
      const node = this.#byId.get(server.id) ?? new ServerNode(this.#links, this.#nodes);
      node.draw(server, cluster, places, this.#commits);
      parts.set(server.id, node);
    }

    for (const [id, node] of this.#byId) if (!parts.has(id)) node.remove();
    this.#byId = parts;
  }
}

/** One server: a disc with its name and role, around it a ring that is closed when its log is complete. */
class ServerNode {
  #link = element('line');
  #group = element('g');
  #disc = element('circle', 'disc');
  #track = element('circle', 'track');
  #ring = element('circle', 'ring');
  #name = element('text', 'name');
  #role = element('text', 'role');
  #note = element('text', 'note');

  constructor(links, nodes) {
    this.#ring.setAttribute('pathLength', '100');
    this.#group.append(this.#track, this.#disc, this.#ring, this.#name, this.#role, this.#note);
    links.append(this.#link);
    nodes.append(this.#group);
  }

  draw(server, cluster, places, usualLag) {
    const { x, y, radius } = places.get(server.id);
    const isSilent = server.silentSeconds !== null;
    const isLeader = server.id === cluster.leader;

    this.#group.setAttribute('class', `server ${isSilent ? 'silent' : server.role} ${server.member}`);
    this.#group.classList.toggle('leaderless', !isSilent && cluster.leader === null);
    this.#group.style.transform = `translate(${x}px, ${y}px)`;
    this.#disc.setAttribute('r', radius - 6);
    this.#track.setAttribute('r', radius);
    this.#ring.setAttribute('r', radius);
    this.#ring.style.strokeDashoffset = 100 - completeness(server, cluster);

    place(this.#name, labelOf(server.id, cluster.servers), 0);
    this.#name.classList.toggle('long', this.#name.textContent.length > 4);
    place(this.#role, isSilent ? 'silent' : server.member === 'voter' ? server.role.replace('pre-', '') : server.member, 16);
    const hasFinding = cluster.findings.some(({ key }) => key === `server/${server.id}`);
    const [note, isProblem] = noteOf(server, isLeader, usualLag, hasFinding);
    place(this.#note, note, radius + 20);
    this.#note.classList.toggle('problem', isProblem);

    const leader = places.get(cluster.leader);
    this.#link.setAttribute('class', !leader || isLeader ? 'none' : isSilent ? 'broken' : 'link');
    if (!leader) return;

    for (const [name, value] of Object.entries({ x1: leader.x, y1: leader.y, x2: x, y2: y })) this.#link.setAttribute(name, value);
  }

  remove() {
    this.#link.remove();
    this.#group.remove();
  }
}

// An application's ids are addresses, which do not fit into a disc. The label ends with the last part in which they differ.
const labelOf = (id, servers) => {
  if (id.length <= 7) return id;
  const partsOf = text => text.split(/(?=[.-])/);
  const last = partsOf(id).findLastIndex((part, at) => servers.some(other => partsOf(other.id)[at] !== part));
  const name = last < 0 ? id : partsOf(id).slice(0, last + 1).join('');
  return name.length <= 7 ? name : `…${name.slice(-5).replace(/^[.-]/, '')}`;
};

// Entries that are on their way do not count as lag: those of the last second.
const noteOf = (server, isLeader, usualLag, hasFinding) => {
  if (!server.isAsked) return ['not asked', false];

  // Of a server that has never answered, the page does not know how long it has been silent.
  if (server.silentSeconds !== null) return [server.role ? `no answer for ${server.silentSeconds} s` : 'no answer', true];
  if (server.snapshotPercent !== null) return [`snapshot ${server.snapshotPercent} %`, false];
  if (server.disk === 'full' || server.disk === 'slow') return [`disk ${server.disk}`, true];
  if (hasFinding) return ['has a problem', true];
  if (isLeader) return [`term ${server.term}`, false];
  if (server.lag === null) return ['no leader', true];
  return [server.lag <= usualLag ? 'up to date' : `${server.lag.toLocaleString('en')} behind`, false];
};

// How much of the leader's log the server has, in percent.
const completeness = (server, cluster) => {
  if (server.snapshotPercent !== null) return server.snapshotPercent;
  const last = cluster.servers.find(other => other.id === cluster.leader)?.lastIndex ?? server.lastIndex;
  return last ? Math.min(1, (server.lastIndex ?? 0) / last) * 100 : 0;
};

const placesOf = (servers, width, height) => {
  const radius = servers.length > 7 ? 30 : 40;
  const [marginX, above, below] = [radius + 24, radius + 4, radius + 28];
  const angles = servers.map((_, at) => at / servers.length * 2 * Math.PI - Math.PI / 2);
  const [top, bottom] = [Math.min(...angles.map(Math.sin)), Math.max(...angles.map(Math.sin))];
  const reach = servers.length === 1 ? 0 : Math.min(width / 2 - marginX, 280);
  return new Map(servers.map(({ id }, at) => {
    const down = bottom > top ? (Math.sin(angles[at]) - top) / (bottom - top) : 0.5;
    return [id, { x: width / 2 + reach * Math.cos(angles[at]), y: above + down * (height - above - below), radius }];
  }));
};

function element(name, className = '') {
  const created = document.createElementNS(SVG, name);
  if (className) created.setAttribute('class', className);
  return created;
}

const place = (text, content, y) => {
  text.textContent = content;
  text.setAttribute('y', y);
};
