/** What the commands that configure and maintain a node share: its files, its programs and its downloads. */
@NullMarked
package io.etcdaws.node;

import org.jspecify.annotations.NullMarked;
