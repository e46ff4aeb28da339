// Figures with their course since the page was opened.
import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { duration } from "../core/format.ts";

export const THEME_CHANGED = "thalweg-theme";
const HEIGHT = 104;
const SHORTEST_MILLIS = 30_000;
const LONGEST_MILLIS = 300_000;

/** Adds a point, and drops those that no chart shows any more. */
export function extended<P extends { millis: number }>(points: P[] | undefined, point: P): P[] {
  return [...(points ?? []).filter(({ millis }) => millis > point.millis - LONGEST_MILLIS), point];
}

interface Props<P> {
  title: string;
  points: P[];
  /** One or two, by their names; null is a gap. */
  lines: Record<string, (point: P) => number | null>;
  format: (value: number) => string;
}

export function Chart<P extends { millis: number }>({ title, points, lines, format }: Props<P>) {
  const place = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const [pointed, setPointed] = useState<number | null>(null);
  const series = Object.values(lines).map((value) => points.map(value));
  useEffect(() => {
    if (!place.current) return;
    const made = new uPlot(
      options(place.current, series.length, setPointed),
      [[], ...series.map(() => [])],
      place.current,
    );
    plot.current = made;
    return keepFitting(made, place.current);
  }, []);
  useEffect(() => plot.current?.setData([points.map(({ millis }) => millis), ...series]), [points]);

  const point = points.at(pointed ?? -1);
  const span = Math.max(SHORTEST_MILLIS, (points.at(-1)?.millis ?? 0) - (points[0]?.millis ?? 0));
  const peak = format(Math.max(0, ...series.flat().map(Number)));
  return (
    <section class="card chart" aria-label={title}>
      <h2>{title}</h2>
      <dl>
        {Object.entries(lines).map(([name, of]) => {
          const value = point ? of(point) : null;
          return (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value === null ? "–" : format(value)}</dd>
            </div>
          );
        })}
      </dl>
      <div
        class="plot"
        ref={place}
        role="img"
        aria-label={`Chart of the last ${duration(span)}, with a peak of ${peak}`}
      />
      <p>
        <span>
          {pointed !== null && point
            ? new Date(point.millis).toLocaleTimeString()
            : `last ${duration(Math.round(span / 6000) * 6000)}`}
        </span>
        <span>peak {peak}</span>
      </p>
    </section>
  );
}

/** Follows the width and the colours of the page; returns what ends the plot. */
function keepFitting(plot: uPlot, place: HTMLElement) {
  const listening = new AbortController();
  const sizes = new ResizeObserver(() => plot.setSize({ width: place.clientWidth, height: HEIGHT }));
  sizes.observe(place);
  addEventListener(THEME_CHANGED, () => plot.redraw(), { signal: listening.signal });
  return () => {
    listening.abort();
    sizes.disconnect();
    plot.destroy();
  };
}

function options(place: HTMLElement, lines: number, point: (index: number | null) => void): uPlot.Options {
  const line = (index: number): uPlot.Series => {
    const colour = () =>
      getComputedStyle(place)
        .getPropertyValue(`--line-${index + 1}`)
        .trim();
    return {
      width: 2,
      // So that the first line shows where both are the same.
      dash: index ? [4 * devicePixelRatio, 3 * devicePixelRatio] : undefined,
      stroke: colour,
      points: { show: false },
      paths: uPlot.paths.spline?.(),
      fill: ({ ctx }) => {
        const fading = ctx.createLinearGradient(0, 0, 0, HEIGHT * devicePixelRatio);
        fading.addColorStop(0, `${colour() || "#000000"}${index ? "14" : "40"}`);
        fading.addColorStop(1, `${colour() || "#000000"}00`);
        return fading;
      },
    };
  };
  return {
    width: place.clientWidth,
    height: HEIGHT,
    padding: [4, 0, 2, 0],
    legend: { show: false },
    axes: [{ show: false }, { show: false }],
    cursor: { y: false, drag: { x: false }, points: { show: false } },
    scales: {
      x: {
        time: false,
        range: ({ data: [times] }) => {
          const last = times[times.length - 1] ?? 0;
          return [Math.min(times[0] ?? 0, last - SHORTEST_MILLIS), last];
        },
      },
      y: { range: (_plot, _least, most) => [0, most * 1.1 || 1] },
    },
    series: [{}, ...Array.from({ length: lines }, (_, index) => line(index))],
    hooks: { setCursor: [({ cursor }) => point(cursor.idx ?? null)] },
  };
}
