/** One line of text per message and entry, for golden files and logs. */
import type { Announcement, Message } from "./message.ts";
import type { Entry } from "./types.ts";

export function describeMessage(message: Message): string {
  const head = `${message.from}→${message.to} ${message.kind} t${message.term}`;
  switch (message.kind) {
    case "append":
      return `${head} prev=${message.prevIndex}@${message.prevTerm} commit=${message.commit} [${message.entries.map(describeEntry).join(" ")}]`;
    case "append-response":
      return message.rejected
        ? `${head} rejected=${message.index} hint=${message.hintIndex}@${message.hintTerm}`
        : `${head} match=${message.index}`;
    case "commit":
      return `${head} at=${message.index}@${message.logTerm} commit=${message.commit}${describeAnnouncement(message.announcement)}`;
    case "heartbeat":
      return `${head} commit=${message.commit} round=${message.round}${message.resigns ? " resigns" : ""}`;
    case "heartbeat-response":
      return `${head} round=${message.round}${message.idle ? " idle" : ""}${message.stalled ? " stalled" : ""}`;
    case "vote":
    case "pre-vote":
      return `${head} last=${message.lastIndex}@${message.lastTerm}${message.transfer ? " transfer" : ""}`;
    case "vote-response":
    case "pre-vote-response":
      return `${head} ${message.granted ? "granted" : "refused"}`;
    case "snapshot":
      return `${head} at=${message.metadata.index}@${message.metadata.term}`;
    case "propose":
      return `${head} ${message.data.length} entries${describeToken(message.token)}`;
    case "read-index":
      return `${head} context=${message.context}${describeToken(message.token)}`;
    case "read-index-response":
      return `${head} context=${message.context} index=${message.index}${describeAnnouncement(message.announcement)}`;
    case "timeout-now":
      return head;
  }
}

export function describeEntry(entry: Entry): string {
  return `${entry.index}@${entry.term}`;
}

function describeAnnouncement(announcement: Announcement | undefined): string {
  return announcement ? ` announced=${announcement.index}${describeToken(announcement.token)}` : "";
}

function describeToken(token: number | undefined): string {
  return token === undefined ? "" : ` token=${token}`;
}
