/** The resources of the oldest and the newest release keep their URNs. matrix/package/older-aliases.test.ts has the others. */
import { testAliasesOf } from '../../support/released/alias-tests';
import { OLDEST_AND_NEWEST } from '../../support/released/fixtures';

testAliasesOf(OLDEST_AND_NEWEST);
