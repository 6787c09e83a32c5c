
/**
 * Something on its way. Its ends are the names of nodes or clients, and `part` is how far it has come.
 * @typedef {{ id: string, from: string, to: string, part: number, label: string, isLost: boolean, message?: Message }}
 *   Flight
 */

/** More would hide the cluster. */
const FLIGHTS_MAX = 120;

/** Knows which messages, requests and replies are on their way at each moment. */
class Flights {
  /**
   * @param {Run} run
   * @param {(at: number) => number} placeOf Returns the place of a step on the slider.
   */
  constructor(run, placeOf) {
    this.run = run;
    this.placeOf = placeOf;
    this.operations = [...run.operations.values()];

    const sample = run.messages.slice(0, 200).filter(({ from, to, arrived }) => from !== to && arrived.length > 0);
    const delays = sample.map(({ sent, arrived }) => placeOf(arrived[0]) - placeOf(sent)).sort((a, b) => a - b);
    /** The run has no time for the end of a lost message, or for the start of a repeated request. */
    this.usual = delays[delays.length >> 1] || placeOf(run.steps.length - 1) / run.steps.length || 1;

    /** For each message, the last step in which it or an earlier one arrives. */
    this.horizon = new Int32Array(run.messages.length);
    let latest = 0;
    run.messages.forEach((message, place) => {
      this.horizon[place] = latest = Math.max(latest, message.end);
    });
  }

  /**
   * @param {number} at The last step that has happened.
   * @param {number} now
   */
  underWay(at, now) {
    return [...this.messages(at, now), ...this.requests(at, now)].slice(0, FLIGHTS_MAX);
  }

  /**
   * @param {number} at
   * @param {number} now
   * @returns {Generator<Flight>}
   */
  *messages(at, now) {
    const { messages } = this.run;
    for (let place = countWhile(messages.length, (each) => messages[each].sent <= at) - 1; place >= 0; place--) {
      const message = messages[place];
      const start = this.placeOf(message.sent);
      const isRecent = now - start < this.usual;
      if (this.horizon[place] <= at && !isRecent) return;

      const end = message.arrived.find((arrival) => arrival > at) ?? message.failed;
      const hasNoEnd = message.arrived.length === 0 && message.failed < 0;
      if (message.from === message.to || (hasNoEnd ? !isRecent : end <= at)) continue;

      const part = hasNoEnd ? (now - start) / this.usual / 2 : (now - start) / (this.placeOf(end) - start || 1);
      const [from, to, label] = [nameOf(message.from), nameOf(message.to), message.name.split("#")[0]];
      yield { id: `m${place}`, from, to, part, label, isLost: !ON_THEIR_WAY.has(message.fate), message };
    }
  }

  /**
   * @param {number} at
   * @param {number} now
   * @returns {Generator<Flight>}
   */
  *requests(at, now) {
    const { placeOf, run: { steps } } = this;
    /** @type {(from: string, to: string, start: number, end: number) => Flight} */
    const flight = (from, to, start, end) =>
      ({ id: `r${end}`, from, to, part: (now - start) / (placeOf(end) - start || 1), label: "", isLost: false });

    for (const { client, begun, ended, attempts, replied, outcome } of this.operations) {
      if (begun > at) return;
      if (ended >= 0 && ended <= at) continue;

      const next = attempts.find((arrival) => arrival > at);
      if (next !== undefined) {
        const start = Math.max(placeOf(begun), placeOf(next) - this.usual * (next === attempts[0] ? 2 : 1));
        if (start <= now) yield flight(`c${client}`, nameOf(steps[next].node), start, next);
      }
      if (outcome === "answer" && replied !== undefined && replied <= at) {
        yield flight(nameOf(steps[replied].node), `c${client}`, placeOf(replied), ended);
      }
    }
  }
}
