/** The resources of the releases between the oldest and the newest keep their URNs. */
import { testAliasesOf } from '../../support/released/alias-tests';
import { OLDEST_AND_NEWEST, RELEASES } from '../../support/released/fixtures';

testAliasesOf(RELEASES.filter((release) => !OLDEST_AND_NEWEST.includes(release)));
