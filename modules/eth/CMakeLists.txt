runbook_embed(eth_source eth_files ${CMAKE_CURRENT_SOURCE_DIR} eth.lua)
runbook_embed(bip39_source bip39_files ${CMAKE_CURRENT_SOURCE_DIR} bip39_english.txt)
runbook_library(module_eth_encoding HOT
  SOURCES ${bip39_source}
          values/address.cc values/functions.cc values/quantity.cc values/rlp.cc values/word.cc
          abi/decode.cc abi/encode.cc abi/entry.cc abi/functions.cc abi/json.cc abi/log.cc abi/place.cc abi/revert.cc abi/signature.cc abi/type.cc abi/word.cc
          keys/aes.cc keys/derivation.cc keys/functions.cc keys/key.cc keys/key_file.cc keys/keystore.cc keys/mnemonic.cc keys/scrypt.cc keys/secret_option.cc
  LINK runbook_io dependency_openssl dependency_secp256k1 dependency_utf8proc)
runbook_library(module_eth
  SOURCES eth.cc ${eth_source}
          contracts/artifact.cc contracts/artifact_files.cc contracts/contract_call.cc contracts/init_code.cc
          signing/functions.cc signing/typed_data.cc signing/typed_struct.cc
          chain/block_reads.cc chain/call_reads.cc chain/client.cc chain/known_chain.cc chain/log_filter.cc chain/logs_functions.cc chain/options.cc chain/piece_size.cc chain/read.cc chain/receipt.cc chain/requests.cc chain/revert_error.cc chain/state_reads.cc chain/wait_functions.cc
          transactions/account.cc transactions/fees.cc transactions/functions.cc transactions/intent.cc transactions/nonce_use.cc transactions/send_newest.cc transactions/settlement.cc transactions/transaction.cc
          nonces/account_nonces.cc nonces/gap.cc nonces/pace.cc nonces/sender_queue.cc nonces/take_nonce.cc
          sending/anchors.cc sending/call.cc sending/called_contract.cc sending/connect_functions.cc sending/deploy_functions.cc sending/gas.cc sending/options.cc sending/replaced_payments.cc sending/result.cc sending/send_functions.cc sending/top_up_functions.cc sending/view.cc sending/watch.cc
          nonces/chain_instance.cc nonces/other_urls.cc nonces/empty_transfers.cc sending/final_check.cc sending/description.cc sending/preview.cc sending/probe.cc sending/payment_fate.cc
          transactions/cast.cc transactions/signer.cc transactions/signer_option.cc sending/fee_bumps.cc sending/signature_functions.cc
          nonces/nonce_user.cc transactions/handle_fees.cc
          chain/current_state.cc chain/development_node.cc chain/newest_receipt.cc
          deployments/address_book.cc deployments/create2.cc deployments/inputs.cc deployments/pending.cc deployments/records.cc sending/deployment.cc
  LINK module_eth_encoding module_tool)
