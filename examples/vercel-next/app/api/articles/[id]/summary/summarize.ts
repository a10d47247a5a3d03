/**
 * The expensive work: a model call that takes seconds and is billed each time.
 */
export async function summarize(
  id: number,
  signal: AbortSignal,
): Promise<string> {
  const response = await fetch(`${process.env.SUMMARIZER_URL}/${id}`, {
    method: "POST",
    cache: "no-store",
    signal,
  });
  if (!response.ok)
    throw new Error(`The summarizer answered ${response.status}.`);
  return response.text();
}
