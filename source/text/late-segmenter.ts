import { isSingleWidthText } from './plain.ts';

// The build replaces `Intl.Segmenter` with the class below everywhere except here.
const { Segmenter } = Intl;

class PlainTextSegments implements Intl.Segments {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  containing(index = 0): Intl.SegmentData | undefined {
    const segment = this.#text[index];
    return segment === undefined ? undefined : { segment, index, input: this.#text };
  }

  *[Symbol.iterator](): Intl.SegmentIterator<Intl.SegmentData> {
    for (let index = 0; index < this.#text.length; index++) {
      yield { segment: this.#text[index] ?? '', index, input: this.#text };
    }
  }
}

/** A grapheme segmenter that creates the real `Intl.Segmenter` (25 ms to load) only when a text needs it. */
export class LateSegmenter {
  #segmenter: Intl.Segmenter | null = null;

  segment(text: string): Intl.Segments {
    // Every character of an escape sequence is also a segment of its own.
    if (isSingleWidthText(text.replaceAll('\u001b', ''))) return new PlainTextSegments(text);
    this.#segmenter ??= new Segmenter(undefined, { granularity: 'grapheme' });
    return this.#segmenter.segment(text);
  }
}
