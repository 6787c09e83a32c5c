
// Keeps the drafts in the browser's storage.
//
// Tabs share that storage without a lock, and each sees the writes of the others late. So no value is ever overwritten.
// Each change is a new version under a new key. After that, the tab removes only the version that its user has changed.

/** The key of a version is this, the id of its draft, a colon, and a random word. */
const VERSION_KEY = "splitbrain-draft:";
/** Up to 077ffa20, this key had all drafts, the latest first. Each was a pair: its first text, and its present one. */
const OLD_LIST_KEY = "splitbrain-drafts";

const randomWord = () => crypto.getRandomValues(new BigUint64Array(1))[0].toString(36);

class Drafts {
  /** @type {Set<Draft>} The drafts whose text the browser has refused. Every later write tries them again. */
  unsaved = new Set();
  /** Called after this tab has saved or removed a draft. */
  onWrite = () => {};
  /** @type {(former: string, name: string) => void} Called when a draft has become a copy with another name. */
  onCopy = () => {};

  /** Returns all drafts, the latest first. */
  all() {
    const outdated = new Set([...this.unsaved].map(({ key }) => key));
    const stored = readVersions("").filter(({ key }) => !outdated.has(key));
    return [...this.unsaved, ...stored].sort((one, other) => other.changed - one.changed);
  }

  /** @param {string} id */
  withId(id) {
    return this.all().find((draft) => draft.id === id);
  }

  /**
   * Returns the latest draft of an example.
   * @param {string} source
   */
  ofSource(source) {
    return this.all().find((draft) => draft.source === source);
  }

  /**
   * Returns a draft as it is now. Another tab may have changed it, or deleted it.
   * @param {Draft} draft
   */
  present(draft) {
    const unsaved = [...this.unsaved].find(({ id }) => id === draft.id);
    if (unsaved) return unsaved;
    return readVersions(`${draft.id}:`).find(({ key }) => key === draft.key) ?? this.withId(draft.id);
  }

  /**
   * Returns a version that this one does not know of.
   * @param {Draft} draft
   */
  rivalOf({ id, key }) {
    return readVersions(`${id}:`).find((other) => other.key !== key);
  }

  /**
   * Stores a draft. If another tab has changed it meanwhile, it becomes a copy.
   * @param {Draft} draft
   */
  save(draft) {
    if (draft.id === "") this.giveIdentity(draft);
    this.unsaved.add(draft);
    this.writeUnsaved();
  }

  /**
   * @param {Draft} draft
   * @param {string} name
   */
  rename(draft, name) {
    draft.name = this.freeName(name, draft);
    this.save(draft);
  }

  /** @param {Draft} draft */
  remove(draft) {
    this.unsaved.delete(draft);
    removeStored(draft);
    // There may be room now.
    this.writeUnsaved();
  }

  /** @param {Draft} draft */
  giveIdentity(draft) {
    draft.name = this.freeName(draft.name, draft);
    draft.id = randomWord();
  }

  /**
   * Returns a name that no other draft has.
   * @param {string} wanted
   * @param {Draft} draft
   */
  freeName(wanted, draft) {
    const isOther = (/** @type {Draft} */ other) => other !== draft && (other.key === "" || other.key !== draft.key);
    const taken = new Set(this.all().filter(isOther).map(({ name }) => name));
    let name = wanted;
    for (let number = 2; taken.has(name); number++) name = `${wanted.replace(/ \(\d+\)$/, "")} (${number})`;
    return name;
  }

  writeUnsaved() {
    for (const draft of this.unsaved) {
      if (this.rivalOf(draft)) {
        const former = draft.name;
        this.giveIdentity(draft);
        this.onCopy(former, draft.name);
      }
      if (writeVersion(draft)) this.unsaved.delete(draft);
    }
    this.onWrite();
  }

  /**
   * Converts the old list. A draft leaves it only after it has been stored in the new way.
   * @param {Original[]} originals
   */
  convertOldList(originals) {
    /** @type {Map<string, Original | undefined>} The example from which each text has come. */
    const sources = new Map(originals.map((original) => [original.text, original]));
    const [list, now] = [readOldList().filter(isOldDraft), Date.now()];

    // A text that was run was the first text of the next draft, so the oldest comes first.
    for (const [place, [first, text]] of [...list.entries()].reverse()) {
      const original = sources.get(first);
      if (!sources.has(text)) sources.set(text, original);

      const draft = { ...unchanged(original ?? { text, origin: "" }), text, changed: now - place };
      draft.name ||= originOf(draft);
      this.save({ ...draft, oldPair: JSON.stringify([first, text]) });
    }
  }
}

/**
 * Returns the stored versions whose key goes on with `start`.
 * @param {string} start
 * @returns {Draft[]}
 */
function readVersions(start) {
  const versions = [];
  for (const key of storedKeys().filter((each) => each.startsWith(VERSION_KEY + start))) {
    const value = localStorage.getItem(key);
    if (value !== null) versions.push({ ...versionOf(value), id: key.split(":")[1], key });
  }
  return versions;
}

function storedKeys() {
  try {
    return Object.keys(localStorage);
  } catch {
    // The user has forbidden the storage.
    return [];
  }
}

/**
 * A damaged value becomes the text of its draft, so that the user can rescue what is left.
 * @param {string} value
 * @returns {Draft}
 */
function versionOf(value) {
  const damaged = unchanged({ text: value, origin: "", name: "damaged draft" });
  try {
    const version = JSON.parse(value);
    const hasTexts = ["name", "text", "origin", "about", "source"].every((field) => typeof version[field] === "string");
    return hasTexts && typeof version.changed === "number" ? version : damaged;
  } catch {
    return damaged;
  }
}

/**
 * Returns whether the browser has taken the new version. If not, the former one stays.
 * @param {Draft} draft
 */
function writeVersion(draft) {
  const { id, name, text, origin, about, source, changed } = draft;
  const key = `${VERSION_KEY}${id}:${randomWord()}`;
  try {
    localStorage.setItem(key, JSON.stringify({ name, text, origin, about, source, changed }));
  } catch {
    return false;
  }
  removeStored(draft);
  draft.key = key;
  return true;
}

/** @param {Draft} draft */
function removeStored(draft) {
  if (draft.key !== "") localStorage.removeItem(draft.key);
  if (draft.oldPair === undefined) return;

  const rest = readOldList().filter((pair) => JSON.stringify(pair) !== draft.oldPair);
  if (rest.length > 0) localStorage.setItem(OLD_LIST_KEY, JSON.stringify(rest));
  else localStorage.removeItem(OLD_LIST_KEY);
  delete draft.oldPair;
}

/** @returns {unknown[]} */
function readOldList() {
  try {
    return [...JSON.parse(localStorage.getItem(OLD_LIST_KEY) ?? "[]")];
  } catch {
    return [];
  }
}

/**
 * @param {unknown} pair
 * @returns {pair is [string, string]}
 */
function isOldDraft(pair) {
  return Array.isArray(pair) && pair.length === 2 && pair.every((text) => typeof text === "string");
}
