/** Runs before each file of unit tests: their releases have no commit, as on a computer without git. */
jest.mock('../../../provider/resources/stack/commit', () => ({ commitOf: () => Promise.resolve(undefined) }));
