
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
  "door-learn": { en: "Learn Raft by breaking it", zh: "通过破坏来学习 Raft" },
  "door-learn-how": {
    en: "A short lesson, with more on Paxos, commits and hashing.",
    zh: "一节短课，之后还有 Paxos、提交协议和哈希。",
  },
  "door-write": { en: "Check your own design", zh: "检查你自己的设计" },
  "door-write-how": {
    en: "Edit a protocol in JavaScript, and see how it fails.",
    zh: "用 JavaScript 编辑一个协议，看看它如何出错。",
  },
  "door-install": { en: "Test real servers", zh: "测试真实的服务器" },
  "door-install-how": {
    en: "Install splitbrain, and run etcd or your own service in it.",
    zh: "安装 splitbrain，在其中运行 etcd 或你自己的服务。",
  },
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

  byId("lessons").replaceChildren(...lessons.map(({ name, title }) => link(title[language], `#lesson=${name}`)));
  setAll(byId("door-lesson"), { href: `#lesson=${lessons[0].name}` });
  setAll(byId("door-script"), { href: `#script=${scripts[0].name}` });

  const ofLessons = lessons.map(({ name, title }) => ({ name: `lesson=${name}`, group: "Lessons", title: title[language] }));
  const ofScripts = scripts.map(({ name, title }) => ({ name: `${name}.js`, group: "Scripts to edit", title }));
  /** @type {Map<string, HTMLElement>} */
  const groups = new Map();
  for (const { name, group, title } of [...ofLessons, ...ofScripts, ...examples]) {
    const options = groups.get(group) ?? Object.assign(element("optgroup"), { label: group });
    groups.set(group, options);
    options.append(new Option(title, name));
  }
  byId("examples").replaceChildren(new Option("Scenarios…", ""), ...groups.values());
}
