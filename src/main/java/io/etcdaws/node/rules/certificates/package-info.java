/** Decides when certificates are renewed, which authority a node accepts, and how an authority is replaced. */
@NullMarked
package io.etcdaws.node.rules.certificates;

import org.jspecify.annotations.NullMarked;
