
// Draws the ring of a family's picture: the points of the nodes, the arcs that they own, and the keys.

const RING = { radius: 140, width: 16, names: 112, holders: 160, gap: 11, labels: 194, turn: 2 ** 32 };
/** More points have no room for their names. */
const NAMED_POINTS_MAX = 24;

/** @param {Scene} scene */
function drawRing({ tracks, keys }) {
  const names = [...tracks.keys()];
  const shadeOfNode = (/** @type {string} */ node) => shadeOf(names.indexOf(node) + 1);

  const arcs = arcsOf(tracks);
  const drawn = names.map((node) => {
    const owned = arcs.filter((arc) => arc.node === node).map(({ start, end }) => arcPath(start, end));
    return shape("path", { d: owned.join(""), class: "arc", stroke: shadeOfNode(node), "stroke-width": RING.width });
  });

  // The last arc only closes the ring.
  const points = arcs.length - 1 > NAMED_POINTS_MAX ? [] : arcs.slice(0, -1);
  spread(points.map(({ end }) => end), 0.03).forEach((turn, place) => {
    const { node, end } = points[place];
    const [inner, outer] = [-1, 1].map((side) => onCircle(end / RING.turn, RING.radius + side * RING.width * 0.9));
    drawn.push(segment(inner, outer, "point"), shape("text", { ...onCircle(turn, RING.names) }, node));
  });

  const ordered = [...keys].sort(([, one], [, other]) => one.position - other.position);
  spread(ordered.map(([, key]) => key.position), 0.022).forEach((turn, place) => {
    const [name, key] = ordered[place];
    const label = shape("text", { ...onCircle(turn, RING.labels), class: "key" }, name);
    drawn.push(...drawKey(key, turn, shadeOfNode), label);
  });
  byId("ring").replaceChildren(...drawn, ...drawLegend(tracks, shadeOfNode));
}

/**
 * Returns the places of labels in turns. Positions can be close together, so each keeps a distance from the one before.
 * @param {number[]} positions
 * @param {number} distance
 */
function spread(positions, distance) {
  let latest = -1;
  return positions.map((position) => (latest = Math.max(position / RING.turn, latest + distance)));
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
 */
function arcPath(start, end) {
  const [{ radius, turn }, [from, to]] = [RING, [start, end].map((at) => onCircle(at / RING.turn, RING.radius))];
  return `M${from.x} ${from.y}A${radius} ${radius} 0 ${Number(end - start > turn / 2)} 1 ${to.x} ${to.y}`;
}

/**
 * Draws a line from the position of a key to its label, with a dot for each node that holds it.
 * @param {RingKey} key
 * @param {number} turn
 * @param {(node: string) => string} shadeOfNode
 */
function drawKey({ position, holders, formerOwner }, turn, shadeOfNode) {
  const first = onCircle(turn, RING.holders);
  const drawn = [segment(onCircle(position / RING.turn, RING.radius), first, "spoke")];
  if (formerOwner && holders.length > 0 && formerOwner !== holders[0]) {
    drawn.push(shape("circle", { cx: first.x, cy: first.y, r: 7.5, class: "move" }));
  }

  const gap = Math.min(RING.gap, 22 / Math.max(holders.length - 1, 1));
  const dots = holders.map((node, place) => {
    const [{ x, y }, style] = [onCircle(turn, RING.holders + place * gap), `--shade: ${shadeOfNode(node)}`];
    const [r, kind] = place === 0 ? [5.5, "owner"] : [3.5, "replica"];
    return shape("circle", { cx: x, cy: y, r, class: kind, style });
  });
  return [...drawn, ...dots];
}

/**
 * Lists the nodes with their colours in the middle of the ring.
 * @param {Map<string, Track>} tracks
 * @param {(node: string) => string} shadeOfNode
 */
function drawLegend(tracks, shadeOfNode) {
  const spacing = Math.min(20, 160 / tracks.size);
  return [...tracks].flatMap(([node, { isIn }], place) => {
    const [y, height] = [(place - (tracks.size - 1) / 2) * spacing, spacing * 0.6];
    return [
      shape("rect", { x: -26, y: y - height / 2, width: 18, height, fill: isIn ? shadeOfNode(node) : "none" }),
      shape("text", { x: 10, y, class: isIn ? "" : "out", style: `font-size: ${Math.min(14, spacing)}px` }, node),
    ];
  });
}
