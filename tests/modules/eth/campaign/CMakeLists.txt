# Payments through bad luck, judged by the chain. Its long case is a part of tests/real/run.sh.
runbook_test(test_campaign
  SOURCES story.cc signed_bytes.cc node_answers.cc luck.cc lagging_view.cc gateway.cc faulty_signer.cc witness.cc weather.cc wishes.cc paying_project.cc person.cc judge.cc round.cc campaign_test.cc
  LINK module_eth dependency_boost)
add_dependencies(test_campaign runbook)
