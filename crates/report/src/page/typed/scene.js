
/**
 * @typedef {{ heading: string, cells: Map<number, Cell>, mark: number }} TableRow
 * @typedef {{ positions: number[], isIn: boolean }} Track
 * @typedef {{ position: number, holders: string[], formerOwner: string | undefined }} RingKey
 */

const RECENT_MAX = 4;

/** The family's picture after some of its edits. */
class Scene {
  applied = 0;
  caption = "";
  /** @type {Map<number, TableRow>} */
  rows = new Map();
  /** @type {Map<number, string>} */
  headings = new Map();
  /** @type {number[]} The columns that have changed last. */
  recent = [];
  /** @type {Map<string, Track>} */
  tracks = new Map();
  /** @type {Map<string, RingKey>} */
  keys = new Map();
  /** @type {Map<string, Health>} */
  health = new Map();

  /**
   * Returns the scene after a step. Edits cannot be taken back, so an earlier step needs a new scene.
   * @param {Run} run
   * @param {number} at
   */
  after({ edits, steps }, at) {
    const wanted = edits.countAfter(steps[at].end);
    const scene = wanted < this.applied ? new Scene() : this;
    while (scene.applied < wanted) scene.apply(edits.parsed[scene.applied++][1]);
    return scene;
  }

  /** @param {Edit} edit */
  apply(edit) {
    switch (edit.edit) {
      case "caption": this.caption = edit.text; break;
      case "health": this.health.set(edit.node, edit.health); break;
      // `Run` has the roles, because the diagram needs them too.
      case "role": break;

      case "row": this.row(edit.row).heading = edit.text; break;
      case "column": this.headings.set(edit.column, edit.text); break;
      case "cell":
        this.row(edit.row).cells.set(edit.column, edit.cell);
        this.recent = [edit.column, ...this.recent.filter((column) => column !== edit.column)].slice(0, RECENT_MAX);
        break;
      case "mark": this.row(edit.row).mark = edit.column; break;
      case "erase": {
        const { cells } = this.row(edit.row);
        for (const column of cells.keys()) if (edit.start <= column && column < edit.end) cells.delete(column);
        break;
      }

      case "tokens": this.track(edit.node).positions = edit.positions; break;
      case "member": this.track(edit.node).isIn = edit.is_in; break;
      case "key": {
        const { name, position, holders } = edit;
        holders.forEach((node) => this.track(node));
        this.keys.set(name, { position, holders, formerOwner: this.keys.get(name)?.holders[0] });
      }
    }
  }

  /** @param {number} number */
  row(number) {
    const row = this.rows.get(number) ?? { heading: "", cells: new Map(), mark: -1 };
    this.rows.set(number, row);
    return row;
  }

  /** @param {string} node */
  track(node) {
    const track = this.tracks.get(node) ?? { positions: [], isIn: true };
    this.tracks.set(node, track);
    return track;
  }
}
