/**
 * The expensive work: a model call that takes seconds and is billed each time.
 */
export async function summarize(id: number): Promise<string> {
  const response = await fetch(`${process.env.SUMMARIZER_URL}/${id}`, {
    method: "POST",
    cache: "no-store",
    // For a longer call, also raise the maxHold of cached().
    signal: AbortSignal.timeout(50_000),
  });
  if (!response.ok)
    throw new Error(`The summarizer answered ${response.status}.`);
  return response.text();
}
