// Sequences that have violated a check. The sample includes them.

export const KNOWN_FAULTS = [
  // A payment is made twice.
  'payments/flat/pending: mark charge call-done; resume',
  'payments/flat/mined-at-replacement: mark charge not-done; resume',
  'payments/cleanup/mined-at-replacement: cancel',
  'payments/flat/mined-at-signing: resume --rerun charge',
  'payments/moved/pending: mark charge done; resume',
  'payments/moved-first/pending: skip charge; resume',
  'payments/two-calls/mined-between: resume --rerun charge; mark charge call-done',
  // A decision about an enclosing step does not reach the payment.
  'payments/nested/dropped: skip payout; resume',
  'payments/nested/dropped: mark payout done; resume',
  'payments/renamed/pending: skip payout; resume --same payouts',
  // A decision about an enclosing step voids a payment whose mark outlasts it.
  'payments/nested/pending: mark payout/alice done; mark payout failed; resume --from payout',
  'payments/nested/pending: mark payout/alice done; skip payout; resume --from payout',
  // A withdrawn skip does not make its step run.
  'commands/nested/failed-before: skip payout/bob; resume --from payout --yes; mark payout/bob not-done',
  // An edit hides a skip or mark.
  'commands/moved-first/failed-before: skip charge; resume --same transmit; resume --rerun charge',
  'commands/renamed/failed-before: skip payout; resume',
  'commands/renamed/killed-after: mark payout/alice failed; resume',
  'commands/moved/killed-after: mark charge done; resume',
  'payments/renamed/dropped: rewind --to payout --yes; skip payout',
  'payments/moved/mined-between: resume --from charge --yes; mark charge done',
  // A payment takes effect after its undo function.
  'payments/nested/pending: undo --include-failed --yes; undo --yes',
  'payments/handlers/dropped: undo --include-failed --yes',
  // A printed command is refused.
  'commands/flat/failed-before: skip charge',
  'commands/moved/killed-after: run --fresh; resume',
  'payments/flat/dropped: resume --rerun charge; mark charge done',
  'payments/flat/unconfirmed: run --fresh; run',
  // A new run waits for a lost deployment that is marked as done.
  'payments/flat/dropped: mark charge failed; mark charge call-done; run --fresh',
  // A cancelled run continues.
  'commands/handlers/failed-before: cancel; resume --rerun charge',
  'commands/flat/cancelled: resume --rerun prepare',
  // An undo or cancel does not mention an effect.
  'commands/flat/waiting: rewind --to charge --yes; undo --include-failed --yes',
  'commands/flat/killed-after: skip charge; undo --include-failed --yes',
  'commands/flat/waiting: resume --rerun charge; undo --yes',
  'commands/flat/waiting: mark charge done; undo --yes',
  'commands/flat/waiting: skip charge; undo --yes',
  'commands/flat/killed-after: mark charge failed; cancel',
  // The checks took --accept-new for the end of a skip that --same had transferred.
  'commands/renamed-first/killed-before: skip payout; resume --same payouts; resume --accept-new',
  // A repeated undo omits a payment that is still open.
  'payments/flat/mined-at-signing: mark charge done; undo --except charge --yes; undo --yes',
  // A decision about a step's new name misses the payment under its former name.
  'payments/renamed-first/dropped: resume; skip payouts',
  'payments/renamed-first/dropped: resume; mark payouts done',
  // A refusal offers to withdraw a mark that cannot be withdrawn.
  'commands/nested/waiting: mark payout/alice done; skip payout/alice',
  // A command repeats an effect that it has not named, or discards a skip.
  'commands/flat/failed-after: mark charge done; resume --from charge',
  'commands/nested/killed-after: skip payout/alice; resume --rerun payout/alice',
  'commands/loop/failed-before: skip hosts/web3; resume --rerun hosts',
  // A finished step runs again after it has moved out of a group, a step or a list that still exists.
  'edits/commands/group/failed-before: move-up alice',
  'edits/commands/step/failed-before: move-down alice',
  // A payment is repeated after its step has moved into a called recipe.
  'edits/payments/flat/mined-between: extract alice',
  'edits/payments/flat/dropped: extract bob',
  // A skip in advance that matches no step is ignored.
  'edits/commands/each/failed-before: skip typo',
  'edits/commands/flat/failed-before: skip carol; rename carol',
  'edits/commands/each/failed-before: skip carol; rekey payout',
  // A bare --same that matches no call is ignored, although the former step was skipped in advance.
  'payments/moved/mined-between: run --fresh; skip charge; resume --same transmit',
  // A plain resume runs past --until.
  'edits/commands/flat/failed-before-until: rename carol',
];
