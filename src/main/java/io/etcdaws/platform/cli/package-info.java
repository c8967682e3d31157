/** What all commands share: how they declare options, plan, apply and report. */
@NullMarked
package io.etcdaws.platform.cli;

import org.jspecify.annotations.NullMarked;
