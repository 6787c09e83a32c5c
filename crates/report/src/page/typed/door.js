
// The front door of the site, and its menu of scripts and scenarios.

/** What the cluster does behind the door. */
const DOOR = {
  text: `about: Five nodes run Raft, and their leader crashes again and again
protocol: raft
nodes: 5
network: { latency: 10ms..14ms }
workload: { clients: 2, think: 40ms..120ms }
faults:
  - crash leader every 700ms for 500ms
`,
  origin: "raft",
  seed: "",
  interventions: "[]",
};

/** @type {Record<string, Translated>} By the id of their element. */
const DOOR_WORDS = {
  "door-what": {
    en: "Splitbrain simulates a distributed system, breaks its nodes and links, " +
      "and checks after every step that it keeps its promises.",
    zh: "Splitbrain 模拟一个分布式系统，破坏它的节点和连接，并在每一步之后检查它是否守住了自己的保证。",
  },
  "door-try": { en: "This cluster runs Raft. Click a node to crash it.", zh: "这个集群正在运行 Raft。点击一个节点，让它崩溃。" },
  "door-learn": { en: "Learn a protocol", zh: "学习一个协议" },
  "door-write": { en: "Edit a protocol in JavaScript, and break it", zh: "用 JavaScript 编辑一个协议，并破坏它" },
  "door-more": { en: "Test your own code and real servers", zh: "测试你自己的代码和真实的服务器" },
  "door-install": { en: "Install splitbrain", zh: "安装 splitbrain" },
};

/**
 * @param {Catalog} catalog
 * @param {Language} language
 */
function fillDoor({ lessons, scripts, examples }, language) {
  /** @type {(text: string, href: string) => HTMLElement} */
  const link = (text, href) => Object.assign(element("a", text), { href });
  for (const [id, words] of Object.entries(DOOR_WORDS)) byId(id).textContent = words[language];
  byId("door").lang = language === "zh" ? "zh-CN" : "en";

  for (const list of ["lessons", "door-lessons"]) {
    byId(list).replaceChildren(...lessons.map(({ name, title }) => link(title[language], `#lesson=${name}`)));
  }
  byId("door-scripts").replaceChildren(...scripts.map(({ name, title }) => link(title, `#script=${name}`)));

  const ofScripts = scripts.map(({ name, title }) => ({ name: `${name}.js`, group: "Scripts to edit", title }));
  /** @type {Map<string, HTMLElement>} */
  const groups = new Map();
  for (const { name, group, title } of [...ofScripts, ...examples]) {
    const options = groups.get(group) ?? Object.assign(element("optgroup"), { label: group });
    groups.set(group, options);
    options.append(new Option(title, name));
  }
  byId("examples").replaceChildren(new Option("Scenarios…", ""), ...groups.values());
}
