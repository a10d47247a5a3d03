export default {
  cacheComponents: true,
  // Keeps Next.js from checking online for upgrades.
  experimental: { agentUpgrade: false },
};
