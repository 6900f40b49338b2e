import type { ComponentChildren } from "preact";
import type { MeasuredSystem } from "../../report/charts/latency.ts";
import { designRows } from "../../report/designs/design-rows.ts";
import { FigureRuns } from "../comparison/figure-runs.tsx";
import { figureAddress, markSetting, type ChartMark } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";

/** Makes a mark open its {@link MarkRuns}. @param title what the mark's own text leaves to the legend */
export function MarkLink({
  mark,
  title,
  children,
}: {
  readonly mark: ChartMark;
  readonly title: string;
  readonly children: ComponentChildren;
}) {
  const { settings } = usePage();
  return (
    <a href={figureAddress(mark, settings)} aria-current={settings["mark"] === markSetting(mark)}>
      <title>{title}</title>
      {children}
    </a>
  );
}

/** Lists the runs behind a mark while the page's address names that mark. */
export function MarkRuns({ mark, source }: { readonly mark: ChartMark; readonly source: MeasuredSystem }) {
  if (usePage().settings["mark"] !== markSetting(mark)) return null;
  const topology = designRows(source.measurements, []).find(({ design }) => design === mark.design)?.topology;
  return topology && <FigureRuns id={mark.id} topology={topology} {...source} />;
}
