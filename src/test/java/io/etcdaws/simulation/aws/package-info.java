/** The models of Auto Scaling, EC2 and S3. */
@NullMarked
package io.etcdaws.simulation.aws;

import org.jspecify.annotations.NullMarked;
