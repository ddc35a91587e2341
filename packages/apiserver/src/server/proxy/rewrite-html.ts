/** Rewrites the links of an HTML page while it is being streamed. All other bytes remain unchanged. */
import type { Readable } from "node:stream";
import { isLinkAttribute, type LinkContext, rewriteLink } from "./rewrite-links.ts";

/**
 * Maximum amount of buffered data. The buffer holds an incomplete tag, and output that the client
 * has not read yet.
 */
const HELD_BYTES_MAX = 1024 * 1024;

interface Span {
  readonly startOffset: number;
  readonly endOffset: number;
}

interface TagLocation extends Span {
  readonly attrs?: Readonly<Record<string, Span>>;
}

export async function rewriteHtml(
  page: Readable,
  place: LinkContext,
): Promise<AsyncIterable<Buffer>> {
  // Loaded on demand, because few servers behind the proxy send pages.
  const { RewritingStream } = await import("parse5-html-rewriting-stream");
  const rewriter = new RewritingStream();
  rewriter.on("startTag", ({ tagName, attrs, sourceCodeLocation }, raw) => {
    // The parser's types lack the positions of attributes.
    const tag = sourceCodeLocation as TagLocation;
    let html = raw;
    // Processed from the last to the first, so that earlier positions remain valid.
    for (const { name, value } of attrs.toReversed()) {
      const link = isLinkAttribute(tagName, name) ? rewriteLink(value, place) : value;
      const at = tag.attrs?.[name];
      if (!at || link === value) continue;
      const [start, end] = [at.startOffset, at.endOffset].map((one) => one - tag.startOffset);
      html = `${html.slice(0, start)}${name}="${escapeAttribute(link)}"${html.slice(end)}`;
    }
    rewriter.emitRaw(html);
  });
  page.on("error", (error) => rewriter.destroy(error));
  page.once("close", () => {
    if (!page.readableEnded) rewriter.destroy(new Error("the page was not sent to its end"));
  });
  let heldBytes = 0;
  // One character per byte. All encodings of web pages contain ASCII, and other bytes are not examined.
  page.setEncoding("latin1").on("data", (text: string) => {
    heldBytes += text.length;
    if (heldBytes <= HELD_BYTES_MAX) return;
    rewriter.destroy(new Error(`a tag of the page has more than ${HELD_BYTES_MAX} bytes`));
  });
  page.pipe(rewriter);
  async function* rewrittenChunks(): AsyncGenerator<Buffer> {
    for await (const text of rewriter) {
      heldBytes = 0;
      yield Buffer.from(String(text), "latin1");
    }
  }
  return rewrittenChunks();
}

function escapeAttribute(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll('"', "&quot;");
}
