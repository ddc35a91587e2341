import { VirtualClock } from "@sagong/base";
import { decode, encode, type Packet } from "dns-packet";
import { expect, it } from "vitest";
import { AnswerCache } from "./answer-cache.ts";

const NAME = "api.example.com";
const answer = (ttl: number): Buffer =>
  encode({
    type: "response",
    questions: [{ type: "A", name: NAME }],
    answers: [
      { type: "CNAME", name: NAME, ttl: 300, data: "x.example.com" },
      { type: "A", name: "x.example.com", ttl, data: "192.0.2.1" },
    ],
  });
const lifetimes = (message: Buffer | undefined): unknown =>
  message && (decode(message) as Packet).answers?.map((one) => "ttl" in one && one.ttl);

it("AnswerCache returns an answer with its remaining TTL, at most 30 s", () => {
  const clock = new VirtualClock();
  const cache = new AnswerCache({ clock });
  cache.put("short", answer(10));
  cache.put("long", answer(600));
  cache.put("none", answer(0));
  clock.advance(9_000);
  expect(lifetimes(cache.get("short"))).toEqual([291, 1]);
  expect(cache.get("none")).toBeUndefined();
  clock.advance(1_000);
  expect(cache.get("short")).toBeUndefined();
  clock.advance(19_999);
  expect(lifetimes(cache.get("long"))).toEqual([271, 571]);
  clock.advance(1);
  expect(cache.get("long")).toBeUndefined();
});

it("AnswerCache evicts the oldest entry when it is full", () => {
  const cache = new AnswerCache({ clock: new VirtualClock() });
  for (let i = 0; i <= 4_096; i++) cache.put(`${i}`, answer(10));
  expect([cache.get("0"), cache.get("1") !== undefined]).toEqual([undefined, true]);
});
