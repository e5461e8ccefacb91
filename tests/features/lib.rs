//! This crate has only a manifest. If one command gave a dependency another feature, Cargo would compile the simulator
//! once more for it. `.ci/one-build` names the features to add.
