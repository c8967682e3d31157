/** The main job: keeps etcd's members in line with the group. {@code ActorAssembly} creates the actors of a round. */
@NullMarked
package io.etcdaws.membership;

import org.jspecify.annotations.NullMarked;
