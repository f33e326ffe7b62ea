/** Runs before each file of unit tests, so that no result depends on what this computer has installed. */

// Releases have no commit, as on a computer without git.
jest.mock('../../../provider/resources/stack/commit', () => ({ commitOf: () => Promise.resolve(undefined) }));

// The real cache may have the lab's key. `makeHome` gives a test a cache of its own.
process.env.SWARM_CACHE = '/nonexistent';
