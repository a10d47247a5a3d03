import { type Context, context, metrics, type Tracer, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import {
  AggregationTemporality,
  DataPointType,
  InMemoryMetricExporter,
  MeterProvider,
  type MetricData,
  PeriodicExportingMetricReader,
} from "@opentelemetry/sdk-metrics";
import { InMemorySpanExporter, type ReadableSpan, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { type Clock, createLocks, type Locks, type LocksOptions } from "../../src/index.ts";
import { type InstrumentOptions, instrument } from "../../src/otel.ts";
import { type VirtualLocks, virtualLocks } from "../support/virtual/locks.ts";

/** One data point of a metric. */
export interface Point {
  name: string;
  unit: string;
  kind: string;
  attributes: object;
  /** The counter's value, or the histogram's sum. */
  value: number;
  count?: number;
}

/** Locks on a virtual clock, instrumented with the real OpenTelemetry SDK and in-memory exporters. */
export interface Watched extends VirtualLocks {
  tracer: Tracer;
  /** The SDK's providers, which an application would register globally. */
  providers: { tracers: TracerProvider; meters: MeterProvider };
  /** The traced locks. */
  traced: Locks;
  spans(): ReadableSpan[];
  span(name: string): ReadableSpan;
  points(): Promise<Point[]>;
  /** Runs `fn` inside a parent span, and returns its result along with that span. */
  inCaller<T>(fn: () => Promise<T>): Promise<{ result: T; caller: ReadableSpan }>;
  end(): Promise<void>;
}

/** Installs the global context manager as an application would, or removes it if `enabled` is false. */
export function useContext(enabled = true): void {
  context.disable();
  if (enabled) context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
}

export function watched(options: LocksOptions = {}, instrumentation: InstrumentOptions = {}): Watched {
  const all = virtualLocks();
  const spanExporter = new InMemorySpanExporter();
  const tracers = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter: spanExporter })] });
  const metricExporter = new InMemoryMetricExporter(AggregationTemporality.CUMULATIVE);
  const reader = new PeriodicExportingMetricReader({ exporter: metricExporter, exportIntervalMillis: 3_600_000 });
  const meters = new MeterProvider({ readers: [reader] });
  const tracer = tracers.getTracer("test");
  const { network } = all;
  // Run each callback in the context that started its timer. Real timers do this, but the virtual clock does not.
  const timer: Clock["timer"] = (ms, callback) => all.clock.timer(ms, context.bind(context.active(), callback));
  const clock: Clock = { ...all.clock, timer };
  const watching = instrument({ tracer, meter: meters.getMeter("test"), clock, ...instrumentation });
  const traced = watching.traced(createLocks(network, { clock, onEvent: watching.onEvent, ...options }));
  const spans = () => spanExporter.getFinishedSpans();

  return {
    ...all,
    tracer,
    providers: { tracers, meters },
    traced,
    spans,
    span(name) {
      const found = spans().filter((each) => each.name === name);
      if (found.length !== 1) throw new Error(`${found.length} spans are called ${name}`);
      return found[0] as ReadableSpan;
    },
    async points() {
      metricExporter.reset();
      await meters.forceFlush();
      const scopes = metricExporter.getMetrics().flatMap(({ scopeMetrics }) => scopeMetrics);
      return scopes
        .flatMap((scope) => scope.metrics)
        .flatMap((metric) => {
          const { name, unit } = metric.descriptor;
          return metric.dataPoints.map(({ attributes, value }) => {
            const histogram = value as { sum?: number; count: number };
            const said = typeof value === "number" ? { value } : { value: histogram.sum ?? 0, count: histogram.count };
            return { name, unit, kind: kindOf(metric), attributes, ...said };
          });
        });
    },
    async inCaller(fn) {
      const span = tracer.startSpan("caller");
      const inside: Context = trace.setSpan(context.active(), span);
      try {
        return { result: await context.with(inside, fn), caller: span as unknown as ReadableSpan };
      } finally {
        span.end();
      }
    },
    async end() {
      metrics.disable();
      await tracers.shutdown();
      await meters.shutdown();
    },
  };
}

function kindOf(metric: MetricData): string {
  if (metric.dataPointType === DataPointType.HISTOGRAM) return "histogram";
  if (metric.dataPointType !== DataPointType.SUM) return "gauge";
  return metric.isMonotonic ? "counter" : "up-down counter";
}

export const parentOf = (span: ReadableSpan): string | undefined => span.parentSpanContext?.spanId;
export const idOf = (span: ReadableSpan): string => span.spanContext().spanId;
