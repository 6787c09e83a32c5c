
// Compares the move of a reader with those that a step of a lesson asks for, and explains any other.
//
// A pattern is the beginning of the words of an intervention. It can name its node by one of `TARGETS`.

/** @typedef {{ film: Film, previous: string | undefined }} Situation `previous` is the node of the move before. */

/** @type {Record<string, (node: string, situation: Situation) => boolean>} */
const TARGETS = {
  "<any>": () => true,
  "<leader>": (node, { film }) => roleOf(node, film) === "leader",
  "<owner>": (node, { film }) => [...film.scene.keys.values()].some(({ holders }) => holders[0] === node),
  "<same>": (node, { previous }) => node === previous,
};

/** @type {Record<string, Translated>} What each verb does. `{n}` is its node. */
const MEANINGS = {
  crash: { en: "{n} would lose all that is not on its disk.", zh: "{n} 会丢失所有不在磁盘上的内容。" },
  restart: { en: "{n} would start again from its disk.", zh: "{n} 会从它的磁盘重新启动。" },
  pause: { en: "{n} would stand still, but keep its memory.", zh: "{n} 会暂停，但保留它的内存。" },
  timeout: { en: "The next timer of {n} would expire at once.", zh: "{n} 的下一个计时器会立即到期。" },
  isolate: { en: "{n} would lose its links to all other nodes.", zh: "{n} 会失去与其他所有节点的连接。" },
  cut: { en: "One link would lose its messages.", zh: "一条连接会丢失它的消息。" },
  heal: { en: "Links that are cut would work again.", zh: "被切断的连接会恢复。" },
  request: { en: "A client would send this request to {n}.", zh: "一个客户端会把这个请求发给 {n}。" },
  leave: { en: "{n} would leave the ring.", zh: "{n} 会离开这个环。" },
  join: { en: "{n} would ask to join the ring.", zh: "{n} 会请求加入这个环。" },
  loss: { en: "The network would lose this share of all messages.", zh: "网络会丢失这个比例的消息。" },
  drop: { en: "This message would never arrive.", zh: "这条消息将永远不会到达。" },
  delay: { en: "This message would arrive later.", zh: "这条消息会晚些到达。" },
  repeat: { en: "This message would arrive twice.", zh: "这条消息会到达两次。" },
};

/** @type {Record<string, Translated>} */
const MOVE_WORDS = {
  refused: {
    en: "“{words}” is not the move of this step, so the run stays as it is.",
    zh: "“{words}”不是这一步的操作，所以运行保持不变。",
  },
  role: { en: "Its role: {role}.", zh: "它的角色：{role}。" },
};

/** @param {string} words */
function nodeIn(words) {
  return words.split(" ").find((word) => /^n\d+$/.test(word));
}

/**
 * Returns what the picture writes below the name of a node.
 * @param {string} node
 * @param {Film} film
 */
function roleOf(node, film) {
  return film.cluster.nodes.find((shown) => nameOf(shown.node) === node)?.role.textContent ?? "";
}

/**
 * @param {string} words
 * @param {string} pattern
 * @param {Situation} situation
 */
function isMove(words, pattern, situation) {
  const [made, wanted] = [words, pattern].map((text) => text.split(" "));
  // Only a request has arguments that may be left open.
  const hasLength = made[0] === "request" ? made.length >= wanted.length : made.length === wanted.length;
  return hasLength && wanted.every((word, place) => TARGETS[word]?.(made[place], situation) ?? word === made[place]);
}

/**
 * Says what a move would do.
 * @param {string} words
 * @param {Film} film
 * @param {Language} language
 */
function aboutMove(words, film, language) {
  const node = nodeIn(words) ?? "";
  const [meaning, role] = [MEANINGS[words.split(" ")[0]]?.[language] ?? "", roleOf(node, film)];
  const sentences = [MOVE_WORDS.refused[language].replace("{words}", () => words), meaning.replace("{n}", node)];
  if (meaning.includes("{n}") && role) sentences.push(MOVE_WORDS.role[language].replace("{role}", () => role));
  return sentences.join(" ");
}
