/** The web page of a node and of the sandbox: its files, and the content that both provide in the same form. */
@NullMarked
package io.etcdaws.health.page;

import org.jspecify.annotations.NullMarked;
