/** Decides where a proxy sends its clients. */
@NullMarked
package io.etcdaws.proxy.rules;

import org.jspecify.annotations.NullMarked;
