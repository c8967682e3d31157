/** Describes observations, decisions and changes for the plan, the status and the audit log. */
@NullMarked
package io.etcdaws.membership.report;

import org.jspecify.annotations.NullMarked;
