/** `sagong kv alarm`, `defrag`, `move-leader` and `downgrade`: maintenance of a cluster. */
import {
  AlarmAction,
  DowngradeAction,
  MaintenanceService,
  MonitorService,
} from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { errorMessage } from "../error-message.ts";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import type { Session, WithSession } from "../session.ts";
import { parseUint64Hex, unpaddedHex } from "../text/integer.ts";
import { addCommand, addGroup, expectWords, requireOneWord } from "./add-command.ts";
import { addClusterFlag, type EndpointFlags, endpointsOf } from "./endpoint.ts";

const { methods } = MaintenanceService;

export function addMaintenanceCommands(program: Program, withSession: WithSession): void {
  addAlarmCommands(program, withSession);
  addDowngradeCommands(program, withSession);
  addCommand<EndpointFlags>(program, withSession, {
    name: "defrag",
    summary: "free the disk space of deleted keys",
    description: "Free the disk space of deleted keys, one member at a time.",
    examples: ["defrag --cluster"],
    addFlags: addClusterFlag,
    run: defragment,
  });
  addCommand(program, withSession, {
    name: "move-leader",
    summary: "make another member the leader",
    description: "Make another member the leader. --endpoints must include the current leader.",
    usage: "<member id>",
    examples: ["move-leader 8211f1d0f64f3269"],
    run: moveLeader,
  });
  addCommand(program, withSession, {
    name: "forget-backup",
    summary: "end the alert for a backup that was ended for good",
    description:
      "Make the store forget its continuous backup, so that it is no longer late. No file is deleted.",
    examples: ["forget-backup"],
    run: async (session, words) => {
      expectWords(words, 0, "forget-backup command accepts no arguments");
      const sentence = "The store has forgotten its backup, until one reports again";
      await session.do(sentence, MonitorService.methods.reportBackup, { revision: 0 });
    },
  });
}

function addAlarmCommands(program: Program, withSession: WithSession): void {
  const examples = ["alarm list", "alarm disarm"];
  const alarm = addGroup(program, {
    name: "alarm",
    description:
      "Manage alarms. While an alarm is active (full disk, corrupt data), the cluster refuses writes.",
    examples,
  });
  for (const [name, description, action] of [
    ["list", "List the active alarms.", AlarmAction.GET],
    ["disarm", "Disarm all alarms. Free disk space first.", AlarmAction.DEACTIVATE],
  ] as const) {
    addCommand(alarm, withSession, {
      name,
      description,
      examples,
      run: async (session, words) => {
        expectWords(words, 0, `alarm ${name} command accepts no arguments`);
        const print = session.printer("alarms");
        if (action === AlarmAction.GET) {
          return print(await session.call(methods.alarm, { action }));
        }
        print(await disarmAll(session));
      },
    });
  }
}

/** Disarms each alarm separately, because the API accepts only one alarm of one member per request. */
async function disarmAll(session: Session) {
  const on = await session.call(methods.alarm, { action: AlarmAction.GET });
  const alarms = [];
  let { header } = on;
  for (const { memberId, alarm } of on.alarms) {
    const answer = await session.call(methods.alarm, {
      action: AlarmAction.DEACTIVATE,
      memberId,
      alarm,
    });
    alarms.push(...answer.alarms);
    ({ header } = answer);
  }
  return { header, alarms };
}

function addDowngradeCommands(program: Program, withSession: WithSession): void {
  const examples = ["downgrade validate 3.5", "downgrade enable 3.5", "downgrade cancel"];
  const downgrade = addGroup(program, {
    name: "downgrade",
    description: "Manage the downgrade to the previous minor version.",
    examples,
  });
  for (const [name, description, action] of [
    [
      "validate",
      "Check whether the cluster can be downgraded to a version.",
      DowngradeAction.VALIDATE,
    ],
    [
      "enable",
      "Start a downgrade: allow members of an older version to join.",
      DowngradeAction.ENABLE,
    ],
    ["cancel", "Cancel a downgrade.", DowngradeAction.CANCEL],
  ] as const) {
    const isCancel = action === DowngradeAction.CANCEL;
    addCommand(downgrade, withSession, {
      name,
      description,
      ...(isCancel ? {} : { usage: "<version>" }),
      examples,
      run: async (session, words) => {
        const [version = ""] = words;
        if (!isCancel && version === "") refuseArguments("TARGET_VERSION not provided");
        if (words.length > (isCancel ? 0 : 1)) refuseArguments("too many arguments");
        const print = session.printer("downgrade");
        print({
          action: name,
          response: await session.call(methods.downgrade, { action, version }),
        });
      },
    });
  }
}

async function defragment(
  session: Session,
  words: readonly string[],
  { cluster }: EndpointFlags,
): Promise<void> {
  expectWords(words, 0, "defrag command does not accept argument");
  let failure: string | undefined;
  for (const endpoint of await endpointsOf(session, cluster ?? false)) {
    const client = await session.memberClient(endpoint);
    try {
      await client.call(methods.defragment, {}, session.callOptions);
      session.write([`Finished defragmenting etcd member[${endpoint}]\n`]);
    } catch (error) {
      failure = errorMessage(error);
      session.io.err(`Failed to defragment etcd member[${endpoint}] (${failure})\n`);
    }
  }
  if (failure !== undefined) throw new KvError(KV_EXIT.failure, failure, { isPrinted: false });
}

async function moveLeader(session: Session, words: readonly string[]): Promise<void> {
  const target = parseUint64Hex(requireOneWord(words, "move-leader command needs 1 argument"));
  if (target.kind === "error") refuseArguments(target.error);
  const { value: targetId } = target;
  const print = session.printer("done");
  const endpoints = await session.endpoints();
  for (const endpoint of endpoints) {
    const client = await session.administratorClient(endpoint);
    const { header, leader } = await client.status(session.callOptions);
    if (leader !== header?.memberId) continue;
    const response = await client.call(methods.moveLeader, { targetId }, session.callOptions);
    const sentence = `Leadership transferred from ${unpaddedHex(leader)} to ${unpaddedHex(targetId)}`;
    return print({ sentence, response });
  }
  refuseArguments(`no leader endpoint given at [${endpoints.join(" ")}]`);
}
