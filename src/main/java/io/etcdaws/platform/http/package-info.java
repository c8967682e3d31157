/** HTTP connections, with proxies and private authorities. */
@NullMarked
package io.etcdaws.platform.http;

import org.jspecify.annotations.NullMarked;
