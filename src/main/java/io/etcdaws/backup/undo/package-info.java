/** Looks back at what keys were, and puts them back in the running cluster. */
@NullMarked
package io.etcdaws.backup.undo;

import org.jspecify.annotations.NullMarked;
