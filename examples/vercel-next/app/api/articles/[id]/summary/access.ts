const MEMBERS_ONLY = new Set([99]);

/** Replace this with your application's session and permissions. */
export async function canRead(request: Request, id: number): Promise<boolean> {
  if (!MEMBERS_ONLY.has(id)) return true;

  const token = process.env.MEMBER_TOKEN;
  if (!token) return false;
  return request.headers.get("authorization") === `Bearer ${token}`;
}
