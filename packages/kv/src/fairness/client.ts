/**
 * The owners of requests. A client is a user, or an address without a user. Each of its connections
 * has one flow for each kind of request, so that small requests do not queue behind large ones.
 */
import { Allowance } from "./allowance.ts";

/** The kinds of requests. */
export const Lane = {
  get: 0,
  range: 1,
  write: 2,
  largeWrite: 3,
  renewal: 4,
  watch: 5,
  other: 6,
} as const;
export type Lane = (typeof Lane)[keyof typeof Lane];

/** Maximum number of a client's reads that run in steps. Each holds its growing answer. */
const LONG_READS_MAX = 8;
/** Maximum size of a connection's large answers that are being read or wait to be sent. */
const ANSWER_BYTES_MAX = 32 * 1024 * 1024;
/** Maximum number of a connection's open range streams. Each holds up to two messages. */
const RANGE_STREAMS_MAX = 64;

/** A client or a flow, as clients.ts compares them. */
export interface Owner {
  /** Cost in the current period. */
  cost: number;
  /** Number of its last active periods in which it was light. */
  lightPeriods: number;
}

export class Client implements Owner {
  /** `user:NAME`, `address:HOST`, or `member` for callers in this process. */
  readonly name: string;
  readonly connections: Map<unknown, Connection> = new Map();
  readonly longReads: Allowance = new Allowance(LONG_READS_MAX);
  cost = 0;
  lightPeriods = 0;
  waitingBytes = 0;
  /** Number of writes in flight that have passed a full window. */
  passingWrites = 0;
  /** Cost of the writes that have passed its waiting ones. The next of those is charged with it. */
  passedCost = 0;

  constructor(name: string) {
    this.name = name;
  }
}

export class Flow implements Owner {
  cost = 0;
  lightPeriods = 0;
  waitingBytes = 0;
  /** Number of writes that wait or are in flight. */
  writes = 0;
  /** The last group of gets that waits for a turn (turns.ts). */
  waitingGroup: (() => void)[] | undefined;
  /** Set while the flow holds back the large requests of its connection. */
  endHold: (() => void) | undefined;
}

export class Connection {
  readonly client: Client;
  /** Answers of one step and of several steps have separate limits, so that gets pass lists. */
  readonly shortAnswers: Allowance = new Allowance(ANSWER_BYTES_MAX);
  readonly longAnswers: Allowance = new Allowance(ANSWER_BYTES_MAX);
  readonly rangeStreams: Allowance = new Allowance(RANGE_STREAMS_MAX);
  /** Whether a request has arrived since the last search for idle connections. */
  isUsed = true;
  readonly #flows: (Flow | undefined)[] = [];

  constructor(client: Client) {
    this.client = client;
  }

  flowOf(lane: Lane): Flow {
    return (this.#flows[lane] ??= new Flow());
  }

  get holdsNothing(): boolean {
    const allowances = [this.shortAnswers, this.longAnswers, this.rangeStreams];
    return (
      allowances.every(({ isUnused }) => isUnused) &&
      this.#flows.every((flow) => !flow || flow.waitingBytes + flow.writes === 0)
    );
  }
}
