/** `sagong kv member …`: manages the members of the cluster. */
import { encodeUtf8 } from "@sagong/base";
import {
  ClusterService,
  MemberAddRequest,
  type MemberAddResponse,
  MemberUpdateRequest,
} from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { refuseArguments } from "../kv-error.ts";
import type { MemberChange } from "../printers/results.ts";
import { isSerializable } from "../requests/range-request.ts";
import type { Session, WithSession } from "../session.ts";
import { memberId } from "../text/integer.ts";
import { quote } from "../text/quote.ts";
import { addCommand, addGroup, expectWords, requireOneWord } from "./add-command.ts";

const EXAMPLES: readonly string[] = [
  "member list -w table",
  "member add m4 --peer-urls=http://10.0.0.4:2380 --learner",
  "member promote 8211f1d0f64f3269",
  "member remove 8211f1d0f64f3269",
];

const { methods } = ClusterService;

export function addMemberCommands(program: Program, withSession: WithSession): void {
  const member = addGroup(program, {
    name: "member",
    description: "Manage the members of the store.",
    examples: EXAMPLES,
  });
  addCommand<AddFlags>(member, withSession, {
    name: "add",
    description:
      "Add a new member, and print the settings to start it with. A learner receives all\n" +
      "data, but cannot vote until it is promoted.",
    usage: "<name>",
    examples: EXAMPLES,
    addFlags: (command) =>
      addPeerUrls(command).option("--learner", "add the member as a learner, without a vote"),
    run: add,
  });
  addCommand(member, withSession, {
    name: "remove",
    description: "Remove a member from the cluster. Its process stops.",
    usage: "<member id>",
    examples: EXAMPLES,
    run: (session, words) =>
      changeMember(session, words, "removed from", (id) =>
        session.call(methods.memberRemove, { id }),
      ),
  });
  addCommand<PeerFlags>(member, withSession, {
    name: "update",
    description: "Change the peer URLs of a member.",
    usage: "<member id>",
    examples: ["member update 8211f1d0f64f3269 --peer-urls=http://10.0.0.5:2380"],
    addFlags: addPeerUrls,
    run: (session, words, flags) =>
      changeMember(session, words, "updated in", (id) => {
        const request = MemberUpdateRequest.create({ id, peerUrls: peerUrls(flags) });
        return session.call(methods.memberUpdate, request);
      }),
  });
  addCommand(member, withSession, {
    name: "promote",
    description: "Promote a learner to a voting member. It must have received all data.",
    usage: "<member id>",
    examples: EXAMPLES,
    run: (session, words) =>
      changeMember(session, words, "promoted in", (id) =>
        session.call(methods.memberPromote, { id }),
      ),
  });
  addCommand<{ readonly consistency: string }>(member, withSession, {
    name: "list",
    description: "List the members: ID, status, name, peer URLs, client URLs, is learner.",
    examples: EXAMPLES,
    addFlags: (command) =>
      command.option(
        "--consistency <kind>",
        "consistency of the read; l: linearizable, s: serializable",
        "l",
      ),
    run: async (session, words, { consistency }) => {
      expectWords(words, 0, "member list command does not accept argument");
      const linearizable = !isSerializable(consistency);
      const print = session.printer("member list");
      print(await session.call(methods.memberList, { linearizable }));
    },
  });
}

interface PeerFlags {
  readonly peerUrls?: string;
}

interface AddFlags extends PeerFlags {
  readonly learner?: true;
}

function addPeerUrls(command: Program): Program {
  return command.option(
    "--peer-urls <list>",
    "URLs at which other members reach this member, comma-separated",
  );
}

function peerUrls({ peerUrls: text = "" }: PeerFlags): readonly string[] {
  if (text !== "") return text.split(",");
  refuseArguments("member peer urls not provided");
}

async function add(session: Session, words: readonly string[], flags: AddFlags): Promise<void> {
  const [name] = words;
  if (name === undefined) refuseArguments("member name not provided");
  if (words.length > 1) {
    const urls = words.filter((word) => word.toLowerCase().startsWith("http"));
    const hints = urls.map((url) => `, did you mean --peer-urls=${url}`).join("");
    refuseArguments(`too many arguments${hints}`);
  }
  const isLearner = flags.learner ?? false;
  const request = MemberAddRequest.create({ peerUrls: peerUrls(flags), isLearner });
  const print = session.printer("member change");
  const response = await session.call(methods.memberAdd, request);
  const id = response.member?.id ?? 0n;
  print({ id, change: isLearner ? "added as learner to" : "added to", response });
  if (session.format === "simple") session.write([newMemberEnvironment(name, response, request)]);
}

/** Environment variables with which the new member finds the others. */
function newMemberEnvironment(
  name: string,
  { member: added, members }: MemberAddResponse,
  { peerUrls: urls }: MemberAddRequest,
): string {
  const cluster = members.flatMap((member) =>
    member.peerUrls.map((url) => `${member.id === added?.id ? name : member.name}=${url}`),
  );
  const settings = {
    ETCD_NAME: name,
    ETCD_INITIAL_CLUSTER: cluster.join(","),
    ETCD_INITIAL_ADVERTISE_PEER_URLS: urls.join(","),
    ETCD_INITIAL_CLUSTER_STATE: "existing",
  };
  const lines = Object.entries(settings).map(
    ([variable, value]) => `${variable}=${quote(encodeUtf8(value))}\n`,
  );
  return `\n${lines.join("")}`;
}

async function changeMember(
  session: Session,
  words: readonly string[],
  what: string,
  call: (id: bigint) => Promise<MemberChange["response"]>,
): Promise<void> {
  const id = memberId(requireOneWord(words, "member ID is not provided"));
  const print = session.printer("member change");
  print({ id, change: what, response: await call(id) });
}
