import { signal } from "@preact/signals";
import { h, options, render, type ComponentChild } from "preact";
import { vi } from "vitest";
import type { Engine } from "../../../report-ui/engine-room/engine.ts";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { Fold } from "../../../report-ui/shell/fold.tsx";
import { Page, PageContext } from "../../../report-ui/shell/page.ts";
import type { Language } from "../../../messages/render.ts";

/** As much of an element as Preact needs to draw a screen once. The browser test covers layout and clicks. */
export class Drawn {
  readonly localName: string;
  readonly data: string;
  readonly childNodes: Drawn[] = [];
  readonly attributes = new Map<string, string>();
  readonly style: Record<string, unknown> = {
    setProperty: (name: string, value: string) => (this.style[name] = value),
  };
  parentNode: Drawn | undefined;

  constructor(localName: string, data = "") {
    this.localName = localName;
    this.data = data;
  }

  get nextSibling(): Drawn | null {
    const siblings = this.parentNode?.childNodes ?? [];
    return siblings[siblings.indexOf(this) + 1] ?? null;
  }

  get text(): string {
    return this.data + this.childNodes.map(({ text }) => text).join("");
  }

  insertBefore(child: Drawn, next: Drawn | null): void {
    child.parentNode = this;
    this.childNodes.splice(next === null ? this.childNodes.length : this.childNodes.indexOf(next), 0, child);
  }

  setAttribute(name: string, value: unknown): void {
    this.attributes.set(name, String(value));
  }

  removeAttribute(name: string): void {
    this.attributes.delete(name);
  }

  addEventListener(): void {}

  /** Returns the elements within this one that have a name, such as "tr", or a class, such as ".chosen". */
  all(wanted: string): Drawn[] {
    return this.childNodes.flatMap((child) => {
      const classes = child.attributes.get("class")?.split(" ") ?? [];
      const matches = child.localName === wanted || classes.some((name) => `.${name}` === wanted);
      return [...(matches ? [child] : []), ...child.all(wanted)];
    });
  }
}

// Effects would run after the test, and need a real document.
options.requestAnimationFrame = () => undefined;

// Nobody can click here, so every fold is open. The signals of Preact use this hook too.
const { vnode: created } = options;
options.vnode = (vnode) => {
  if (vnode.type === Fold) Object.assign(vnode.props, { opensFor: "" });
  created?.(vnode);
};

/** Draws a part of the page at an address, with everything unfolded. */
export function draw(part: ComponentChild, hash = "", language: Language = "en", report?: SuiteReport): Drawn {
  vi.stubGlobal("addEventListener", () => undefined);
  vi.stubGlobal("location", { hash });
  vi.stubGlobal("document", {
    createElementNS: (_: string, name: string) => new Drawn(name),
    createTextNode: (text: string) => new Drawn("#text", text),
  });
  try {
    const page = new Page({
      preferences: { language: signal(language), theme: signal("system"), projector: signal(false) },
      makeEngine: () => ({}) as Engine,
      report,
      plans: [],
      build: "abc",
    });
    const root = new Drawn("main");
    render(h(PageContext.Provider, { value: page }, part), root as never);
    return root;
  } finally {
    vi.unstubAllGlobals();
  }
}
