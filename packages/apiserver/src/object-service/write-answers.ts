/** Collects the answers to several writes. Answers that are ready at the same time are sent in one message. */
import { type WriteObjectAnswer, WriteObjectsAnswers } from "@sagong/api/gen/grpc/object";

/** Size at which a message is full. The answer that exceeds it is still included. */
const MESSAGE_BYTES = 1024 * 1024;

/**
 * The promises in `writes` never reject, because errors are returned as answers. `onSent` is called
 * when the stream has taken an answer.
 */
export async function* streamResponsesWhenReady(
  writes: readonly Promise<WriteObjectAnswer>[],
  onSent: (answer: WriteObjectAnswer) => void,
): AsyncGenerator<WriteObjectsAnswers> {
  const ready: WriteObjectAnswer[] = [];
  let wake = (): void => {};
  for (const write of writes) {
    void write.then((answer) => {
      ready.push(answer);
      wake();
    });
  }
  for (let left = writes.length; left > 0;) {
    if (ready.length === 0) {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
      // Answers of the same event loop turn are sent in one message.
      await new Promise<void>((resolve) => setImmediate(resolve));
    }
    const answers = ready.splice(0, countFittingResponses(ready));
    left -= answers.length;
    yield WriteObjectsAnswers.create({ answers });
    for (const answer of answers) onSent(answer);
  }
}

function countFittingResponses(answers: readonly WriteObjectAnswer[]): number {
  let bytes = 0;
  const last = answers.findIndex(({ object }) => (bytes += object.length) >= MESSAGE_BYTES);
  return last === -1 ? answers.length : last + 1;
}
