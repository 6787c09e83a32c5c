
// Draws the ring of a family's picture. Each node has a track of its own, so no arc needs a colour to name its owner.

const RING = { outer: 168, inner: 58, labels: 190, turn: 2 ** 32, gap: 0.06 };

/** @param {Scene} scene */
function drawRing({ tracks, keys }) {
  const names = [...tracks.keys()];
  const spacing = Math.min(26, (RING.outer - RING.inner) / Math.max(names.length - 1, 1));
  /** @type {(node: string) => number} */
  const radiusOf = (node) => RING.outer - names.indexOf(node) * spacing;

  const arcs = arcsOf(tracks);
  const drawn = [...tracks].flatMap(([node, { isIn }], place) => {
    const radius = radiusOf(node);
    const owned = arcs.filter((arc) => arc.node === node).map(({ start, end }) => arcPath(start, end, radius));
    return [
      shape("path", { d: arcPath(0, RING.turn, radius), class: isIn ? "track" : "track out" }),
      shape("path", { d: owned.join(""), class: "arc", stroke: shadeOf(place + 1), "stroke-width": spacing * 0.55 }),
      shape("text", { y: -radius, class: isIn ? "" : "out", style: `font-size: ${Math.min(13, spacing)}px` }, node),
    ];
  });

  // Keys can be close together, so each name keeps a distance from the one before it.
  let labelAt = -1;
  const ordered = [...keys].sort(([, one], [, other]) => one.position - other.position);
  for (const [name, key] of ordered) {
    labelAt = Math.max(turnOf(key.position), labelAt + 0.022);
    drawn.push(...drawKey(key, radiusOf), shape("text", { ...onCircle(labelAt, RING.labels), class: "key" }, name));
  }
  byId("ring").replaceChildren(...drawn);
}

/**
 * The ring is open at the top, where the tracks have their names.
 * @param {number} position
 */
function turnOf(position) {
  return RING.gap / 2 + (position / RING.turn) * (1 - RING.gap);
}

/**
 * A member owns the arc from the previous token of any member up to its own.
 * @param {Map<string, Track>} tracks
 */
function arcsOf(tracks) {
  const members = [...tracks].filter(([, { isIn }]) => isIn);
  const tokens = members.flatMap(([node, { positions }]) => positions.map((end) => ({ node, end })));
  tokens.sort((one, other) => one.end - other.end);

  if (tokens.length > 0) tokens.push({ node: tokens[0].node, end: RING.turn });
  return tokens.map(({ node, end }, place) => ({ node, start: tokens[place - 1]?.end ?? 0, end }));
}

/**
 * @param {number} start
 * @param {number} end
 * @param {number} radius
 */
function arcPath(start, end, radius) {
  const [from, to] = [start, end].map((position) => onCircle(turnOf(position), radius));
  return `M${from.x} ${from.y}A${radius} ${radius} 0 ${Number(turnOf(end) - turnOf(start) > 0.5)} 1 ${to.x} ${to.y}`;
}

/**
 * @param {RingKey} key
 * @param {(node: string) => number} radiusOf
 */
function drawKey({ position, holders, formerOwner }, radiusOf) {
  /** @type {(radius: number) => Point} */
  const pointAt = (radius) => onCircle(turnOf(position), radius);
  const drawn = [segment(pointAt(Math.min(RING.outer, ...holders.map(radiusOf))), pointAt(RING.labels - 10), "spoke")];

  if (formerOwner && holders.length > 0 && formerOwner !== holders[0]) {
    const [from, to] = [radiusOf(formerOwner), radiusOf(holders[0])];
    const tip = pointAt(to + 12 * Math.sign(from - to));
    drawn.push(segment(pointAt(from), pointAt(to), "move"), arrowhead(pointAt(from), pointAt(to), tip));
  }

  const dots = holders.map((node, place) => {
    const { x, y } = pointAt(radiusOf(node));
    return shape("circle", { cx: x, cy: y, r: place === 0 ? 5.5 : 4, class: place === 0 ? "owner" : "replica" });
  });
  return [...drawn, ...dots];
}
