/** What the rules return: a decision, its reason, and the name of its rule. */
@NullMarked
package io.etcdaws.membership.rules.decision;

import org.jspecify.annotations.NullMarked;
